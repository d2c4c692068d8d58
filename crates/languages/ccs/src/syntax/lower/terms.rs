//! Translates syntax trees to terms, and records every reference to a constant with its context.

use std::collections::BTreeMap;

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::nearest::{nearest, suggestion};
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;
use rustc_hash::FxHashMap;

use super::arena::{Arena, Table, intern};
use super::reach::Scope;
use super::report::Report;
use crate::syntax::Language;
use crate::syntax::ast::{
    Action, ActionKind, ParallelOperator, Place, Postfix, PostfixKind, Process, ProcessKind, Renaming,
};
use crate::syntax::codes::meaning as codes;
use crate::syntax::codes::syntax::BAD_COPIES;
use crate::syntax::model::{
    Constant, ConstantId, Label, LabelId, RelabelingId, Synchronization, Term, TermId, tau,
};
use crate::syntax::vocabulary::is_foreign_nil;

/// The terms of the definitions and of the system.
pub(crate) struct Terms {
    pub(crate) arena: Arena,
    pub(crate) constants: IndexVec<ConstantId, Constant>,
    pub(crate) peers: Table<String>,
    /// The term of the system, or [`Term::Nil`] if there is no system.
    pub(crate) root: TermId,
    /// All references to constants.
    pub(crate) references: Vec<Reference>,
    /// The left operands that must terminate before a reference is reached. The `before` of a guard is always
    /// an earlier position.
    pub(crate) guards: Vec<Guard>,
}

/// A reference to a constant.
pub(crate) struct Reference {
    /// The constant whose definition contains the reference; `None` for the system.
    pub(crate) from: Option<ConstantId>,
    /// The constant referred to.
    pub(crate) to: ConstantId,
    /// The span of the reference.
    pub(crate) span: Span,
    /// The operators around the reference.
    pub(crate) context: Context,
}

/// The context of a subterm within its definition.
#[derive(Clone, Copy, Default)]
pub(crate) struct Context {
    /// Whether an action prefix precedes the subterm.
    pub(crate) is_prefixed: bool,
    /// The nearest operand of `;` that precedes the subterm, as a position in [`Terms::guards`].
    pub(crate) guard: Option<usize>,
    /// The innermost construct that takes the subterm out of tail position, with its span.
    pub(crate) construct: Option<(Construct, Span)>,
}

/// A left operand of `;`, in a linked list of such operands.
pub(crate) struct Guard {
    /// The operand.
    pub(crate) left: TermId,
    /// The previous operand, which must also have terminated.
    pub(crate) before: Option<usize>,
}

/// A construct through which recursion is not allowed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Construct {
    Parallel,
    Copies,
    LeftOfSequence,
    Restriction,
    Relabeling,
}

/// The maximum total number of copies that the `^ n` operators of a file may create.
const MAX_COPIES: usize = 1 << 20;

/// The maximum number of constants for which spelling suggestions are computed.
const MAX_NAMES: usize = 10_000;

/// Lowers `roots`, of which the first is the system, and the definitions at `positions`, which must be ascending. `peers` get the first peer
/// ids. Errors are reported, and an unknown constant is lowered to [`Term::Nil`].
pub(crate) fn lower(
    scope: &Scope<'_>,
    roots: &[&Process],
    positions: &[usize],
    peers: &[&Ident],
    language: Language,
    report: &mut Report,
) -> Terms {
    let ids: FxHashMap<&str, ConstantId> = positions
        .iter()
        .enumerate()
        .map(|(id, position)| (scope.definitions[*position].name.text.as_str(), ConstantId::new(id)))
        .collect();

    let mut lowering = Lowering {
        terms: Terms {
            arena: Arena::new(),
            constants: IndexVec::new(),
            peers: Table::default(),
            root: TermId::new(0),
            references: Vec::new(),
            guards: Vec::new(),
        },
        ids: &ids,
        scope,
        from: None,
        copies: 0,
        is_chor: language == Language::Chor,
        report,
    };

    lowering.terms.arena.term(Term::Nil);
    for peer in peers {
        lowering.terms.peers.insert(peer.text.clone());
    }

    for root in roots.iter().rev() {
        lowering.terms.root = lowering.process(root, Context::default());
    }

    for (id, position) in positions.iter().enumerate() {
        let definition = scope.definitions[*position];
        lowering.from = Some(ConstantId::new(id));
        let body = lowering.process(&definition.body, Context::default());
        lowering.terms.constants.push(Constant { name: definition.name.text.clone(), body });
    }
    lowering.terms
}

struct Lowering<'a, 'r> {
    terms: Terms,
    ids: &'a FxHashMap<&'a str, ConstantId>,
    scope: &'a Scope<'a>,
    from: Option<ConstantId>,
    /// The total number of copies that `^ n` operators have created so far.
    copies: usize,
    is_chor: bool,
    report: &'r mut Report,
}

impl Lowering<'_, '_> {
    fn term(&mut self, term: Term) -> TermId {
        self.terms.arena.term(term)
    }

    /// Lowers `process`. The parser's nesting limit bounds the recursion.
    fn process(&mut self, process: &Process, context: Context) -> TermId {
        match &process.kind {
            ProcessKind::Nil => self.term(Term::Nil),
            ProcessKind::Constant(name) => self.constant(name, process.span, context),
            ProcessKind::Prefix(actions, inside) => {
                let inside = self.process(inside, Context { is_prefixed: true, ..context });
                let labels: Vec<LabelId> = actions.iter().map(|action| self.label(action)).collect();
                labels.into_iter().rev().fold(inside, |rest, label| self.term(Term::Prefix(label, rest)))
            }
            ProcessKind::Action(action) => {
                let label = self.label(action);
                let nil = self.term(Term::Nil);
                self.term(Term::Prefix(label, nil))
            }
            ProcessKind::Loop(inside) => {
                // The body is like a left operand of `;`, because the loop continues after it. The context
                // need not record this, since choreographies allow no recursion at all.
                let inside = self.process(inside, context);
                self.term(Term::Loop(inside))
            }
            ProcessKind::Sequence(parts) => self.sequence(parts, process.span, context),
            ProcessKind::Choice(parts) => {
                let parts = parts.iter().map(|part| self.process(part, context)).collect();
                self.term(if self.is_chor { Term::InternalChoice(parts) } else { Term::Choice(parts) })
            }
            ProcessKind::Parallel(parts, operator) => {
                let inner = Context { construct: Some((Construct::Parallel, process.span)), ..context };
                let parts = parts.iter().map(|part| self.process(part, inner)).collect();
                let synchronization = self.synchronization(operator);
                self.term(Term::Parallel(synchronization, parts))
            }
            ProcessKind::Postfix(inside, operators) => {
                let mut inner = context;
                for operator in operators {
                    inner.construct = Some((construct(operator), operator.span));
                }
                let inside = self.process(inside, inner);
                operators.iter().fold(inside, |inside, operator| self.postfix(inside, operator))
            }
        }
    }

    fn constant(&mut self, name: &str, span: Span, context: Context) -> TermId {
        let Some(&to) = self.ids.get(name) else {
            if self.report.is_full() {
                return self.term(Term::Nil);
            }
            // With very many names, skip the suggestion: the search would be slow, and may run for up to
            // fifty errors.
            let near =
                if self.ids.len() <= MAX_NAMES { nearest(name, self.ids.keys().copied()) } else { None };
            let diagnostic = Diagnostic::new(
                &codes::UNKNOWN_CONSTANT,
                format!("unknown process `{name}`"),
                span,
                "not defined in this file",
            );
            self.report.push(match near {
                _ if is_foreign_nil(name)
                    && near.is_none_or(|near| near.to_lowercase() != name.to_lowercase()) =>
                {
                    diagnostic.help("the terminated process is written `0`")
                }
                Some(near) => diagnostic.help(suggestion(near)),
                None => diagnostic.help(format!("define it: `{name} = …;`")),
            });
            return self.term(Term::Nil);
        };
        self.terms.references.push(Reference { from: self.from, to, span, context });
        self.term(Term::Constant(to))
    }

    fn sequence(&mut self, parts: &[Process], span: Span, context: Context) -> TermId {
        let mut operands = Vec::with_capacity(parts.len());
        let mut guard = context.guard;
        for (position, part) in parts.iter().enumerate() {
            let mut inner = Context { guard, ..context };
            if position + 1 < parts.len() {
                inner.construct = Some((Construct::LeftOfSequence, span));
            }
            let operand = self.process(part, inner);
            self.terms.guards.push(Guard { left: operand, before: guard });
            guard = Some(self.terms.guards.len() - 1);
            operands.push(operand);
        }
        self.terms.arena.sequence(operands)
    }

    fn synchronization(&mut self, operator: &ParallelOperator) -> crate::syntax::model::SynchronizationId {
        let synchronization = match operator {
            ParallelOperator::Synchronize => Synchronization::Ccs,
            ParallelOperator::Interleave => Synchronization::Hoare(Vec::new()),
            ParallelOperator::Hoare(set) => {
                let mut labels: Vec<LabelId> = set.iter().map(|action| self.label(action)).collect();
                labels.sort();
                labels.dedup();
                Synchronization::Hoare(labels)
            }
        };
        intern(&mut self.terms.arena.synchronizations, synchronization)
    }

    fn postfix(&mut self, inside: TermId, operator: &Postfix) -> TermId {
        match &operator.kind {
            PostfixKind::Restrict(names) => self.restriction(inside, names),
            PostfixKind::RestrictSet(name) => match self.scope.sets.get(name.text.as_str()) {
                Some(set) => self.restriction(inside, &set.members),
                None => {
                    let message = format!("unknown set `{}`", name.text);
                    let error = Diagnostic::new(
                        &codes::UNKNOWN_CONSTANT,
                        message,
                        name.span,
                        "not defined in this file",
                    );
                    self.report.push(error.help(format!("define it: `set {} = {{a, b}};`", name.text)));
                    inside
                }
            },
            PostfixKind::Relabel(renamings) => {
                let relabeling = self.relabeling(renamings);
                self.term(Term::Relabel(inside, relabeling))
            }
            PostfixKind::Power(count) => {
                let synchronization = intern(&mut self.terms.arena.synchronizations, Synchronization::Ccs);
                self.copies += *count as usize;
                if self.copies > MAX_COPIES {
                    self.report.push(Diagnostic::new(
                        &BAD_COPIES,
                        format!("more than {MAX_COPIES} copies in one file"),
                        operator.span,
                        "this exceeds the limit",
                    ));
                    return inside;
                }
                self.term(Term::Parallel(synchronization, vec![inside; *count as usize]))
            }
        }
    }

    fn restriction(&mut self, inside: TermId, names: &[Ident]) -> TermId {
        let mut labels: Vec<LabelId> =
            names.iter().flat_map(|name| [self.action(name, false), self.action(name, true)]).collect();
        labels.sort();
        labels.dedup();
        let restriction = intern(&mut self.terms.arena.restrictions, labels);
        self.term(Term::Restrict(inside, restriction))
    }

    fn relabeling(&mut self, renamings: &[Renaming]) -> RelabelingId {
        let mut map = BTreeMap::new();
        let mut known: FxHashMap<&str, Span> = FxHashMap::default();
        for Renaming { new, old } in renamings {
            if let Some(first) = known.insert(&old.text, old.span) {
                self.report.push(
                    Diagnostic::new(
                        &codes::RENAMED_TWICE,
                        format!("`{}` is relabeled twice", old.text),
                        old.span,
                        "relabeled again here",
                    )
                    .label(first, "first relabeled here")
                    .help("all pairs apply simultaneously; successive relabelings are written `P[b/a][c/b]`"),
                );
            }
            for is_co in [false, true] {
                let old = self.action(old, is_co);
                let new = self.action(new, is_co);
                map.insert(old, new);
            }
        }
        intern(&mut self.terms.arena.relabelings, map)
    }

    fn action(&mut self, name: &Ident, is_co: bool) -> LabelId {
        intern(&mut self.terms.arena.labels, Label::Action { name: name.text.clone(), is_co })
    }

    fn label(&mut self, action: &Action) -> LabelId {
        let ActionKind::Visible { name, is_co, place } = &action.kind else { return tau() };
        let name = name.text.clone();
        let label = match place {
            Place::Anywhere => Label::Action { name, is_co: *is_co },
            Place::At(peer) => Label::Local { name, peer: intern(&mut self.terms.peers, peer.text.clone()) },
            Place::Between(first_peer, second_peer) => {
                if first_peer.text == second_peer.text {
                    self.report.push(
                        Diagnostic::new(
                            &codes::SELF_COMMUNICATION,
                            format!("`{}` communicates with itself", first_peer.text),
                            action.span,
                            "both peers are the same",
                        )
                        .help(format!("a local action is written `{name}@{}`", first_peer.text)),
                    );
                }
                let [first_peer, second_peer] =
                    [first_peer, second_peer].map(|peer| intern(&mut self.terms.peers, peer.text.clone()));
                // `a@[x,y]` and `a@[y,x]` are the same label, which keeps the spelling of its first
                // occurrence.
                let swapped = Label::Communication { name: name.clone(), peers: [second_peer, first_peer] };
                if let Some(known) = self.terms.arena.labels.get_index_of(&swapped).map(LabelId::new) {
                    return known;
                }
                Label::Communication { name, peers: [first_peer, second_peer] }
            }
        };
        intern(&mut self.terms.arena.labels, label)
    }
}

fn construct(operator: &Postfix) -> Construct {
    match operator.kind {
        PostfixKind::Restrict(_) | PostfixKind::RestrictSet(_) => Construct::Restriction,
        PostfixKind::Relabel(_) => Construct::Relabeling,
        PostfixKind::Power(_) => Construct::Copies,
    }
}
