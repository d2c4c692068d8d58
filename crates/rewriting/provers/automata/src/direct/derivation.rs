//! Reconstructs the instance of a failing configuration, and maps a set of places of that instance to its
//! automaton state at every symbol of the derivation.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::rule::RuleId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking, TreeNode};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net};

use super::engine::Direct;
use super::fixpoint::Origin;
use super::grammar::{Grammar, ProductionId, SharedSlot, SymbolId, SymbolKind};
use super::level;
use super::refute::Joins;
use super::sets::{Part, SetState, Sets};
use super::summaries::NOTHING;
use crate::kind::InvariantKind;

/// A component of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Owner {
    /// The node of the tree that creates it.
    pub(crate) node: usize,
    /// Its position among the instance atoms of that node.
    pub(crate) atom: usize,
}

/// One step of the derivation of a failing configuration.
#[derive(Clone, Debug)]
struct Step {
    symbol: SymbolId,
    configuration: u32,
    production: Option<ProductionId>,
    /// The node of the tree that it belongs to.
    node: usize,
    children: Vec<usize>,
    /// The component in each slot. A borrowed component is known once its owner is.
    slots: Vec<Option<Owner>>,
    /// The component a leaf creates.
    creates: Option<Owner>,
}

/// A derivation with its rewriting tree and marking. Children come after their parents.
#[derive(Clone, Debug)]
pub(crate) struct Derivation {
    steps: Vec<Step>,
    /// The rewriting tree.
    pub(crate) tree: RewritingTree,
    /// The marking that the configuration represents.
    pub(crate) marking: TreeMarking,
}

/// A configuration that is still to be unfolded, with its tree node and the predicate atom of that node that
/// it rewrites.
struct Pending {
    symbol: SymbolId,
    configuration: u32,
    node: Option<usize>,
    child: Option<usize>,
    parent: Option<usize>,
}

impl Derivation {
    /// Builds the derivation of the configuration `root` of the grammar's root. `origin` returns the origin
    /// of each configuration.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn new(
        Direct { system, places, grammar, .. }: &Direct<'_>,
        origin: impl Fn(SymbolId, u32) -> Origin,
        root: u32,
        budget: &Budget,
    ) -> Result<Self, Stop> {
        let mut pace = budget.pace();
        let mut derivation = Derivation { steps: vec![], tree: RewritingTree::new(vec![]), marking: vec![] };
        let first =
            Pending { symbol: grammar.root, configuration: root, node: None, child: None, parent: None };
        let mut stack = vec![first];

        while let Some(pending) = stack.pop() {
            pace()?;
            let here = derivation.steps.len();
            if let Some(parent) = pending.parent {
                derivation.steps[parent].children.push(here);
            }

            let Pending { symbol, configuration, .. } = pending;
            let slots = vec![None; grammar.symbols[pending.symbol].slots];
            let mut step = Step {
                symbol,
                configuration,
                production: None,
                node: pending.node.unwrap_or(0),
                children: vec![],
                slots,
                creates: None,
            };

            match origin(symbol, configuration) {
                Origin::Borrowed => {}
                Origin::Instance { initial, place } => {
                    let (SymbolKind::Instance { rule, atom, .. }, Some(node)) =
                        (grammar.symbols[symbol].kind, pending.node)
                    else {
                        unreachable!("a component is created by an instance atom of a node")
                    };
                    derivation.tree.nodes[node].initial[atom] =
                        grammar.instance(system, rule, atom).initial[initial as usize];
                    derivation.marking[node][atom] = places.get(place).1;
                    (step.slots[0], step.creates) = (Some(Owner { node, atom }), Some(Owner { node, atom }));
                }
                Origin::Joined { production: id, left, right } => {
                    let production = &grammar.productions[id];
                    step.production = Some(id);
                    let is_predicate =
                        matches!(grammar.symbols[pending.symbol].kind, SymbolKind::Predicate(_));
                    let node = match pending.node {
                        Some(node) if !is_predicate => node,
                        parent => derivation.add_node(system, production.rule, parent, pending.child),
                    };
                    step.node = node;

                    let mut push = |symbol, configuration, child| {
                        stack.push(Pending {
                            symbol,
                            configuration,
                            node: Some(node),
                            child,
                            parent: Some(here),
                        });
                    };
                    // The left part is popped, and so numbered, first.
                    if let Some(symbol) = production.right {
                        push(symbol, right, production.children[1]);
                    }
                    push(production.left, left, production.children[0]);
                }
            }
            derivation.steps.push(step);
        }

        derivation.bind(grammar, budget)?;
        Ok(derivation)
    }

    fn add_node(
        &mut self,
        system: &System,
        rule: RuleId,
        parent: Option<usize>,
        child: Option<usize>,
    ) -> usize {
        let node = self.tree.nodes.len();
        let instances = system.rules[rule].instance_atoms().count();
        let predicates = system.rules[rule].predicate_atoms().count();
        let initial = vec![StateId::new(0); instances];
        self.marking.push(initial.clone());
        self.tree.nodes.push(TreeNode { rule, initial, children: vec![0; predicates] });
        if let (Some(parent), Some(child)) = (parent, child) {
            self.tree.nodes[parent].children[child] = node;
        }
        node
    }

    /// Finds the component in every slot: owners bottom-up, then borrowers top-down.
    fn bind(&mut self, grammar: &Grammar, budget: &Budget) -> Result<(), Stop> {
        let mut pace = budget.pace();
        for here in (0..self.steps.len()).rev() {
            pace()?;
            let combined = self.combined(grammar, here);
            if let Some(id) = self.steps[here].production {
                self.steps[here].slots =
                    grammar.productions[id].output.iter().map(|&slot| combined[slot]).collect();
            }
        }

        for here in 0..self.steps.len() {
            pace()?;
            let Some(id) = self.steps[here].production else { continue };
            let production = &grammar.productions[id];
            let mut combined = self.combined(grammar, here);
            for (position, &slot) in production.output.iter().enumerate() {
                combined[slot] = combined[slot].or(self.steps[here].slots[position]);
            }

            let split = grammar.symbols[production.left].slots;
            for &SharedSlot { left, right } in &production.shared {
                let owner = combined[left].or(combined[split + right]);
                (combined[left], combined[split + right]) = (owner, owner);
            }

            for (position, child) in self.steps[here].children.clone().into_iter().enumerate() {
                let offset = if position == 0 { 0 } else { split };
                let slots = self.steps[child].slots.len();
                self.steps[child].slots = combined[offset..offset + slots].to_vec();
            }
        }
        Ok(())
    }

    /// Returns the components known so far in the slots of a production's parts. Shared slots agree.
    fn combined(&self, grammar: &Grammar, here: usize) -> Vec<Option<Owner>> {
        let step = &self.steps[here];
        let mut combined: Vec<Option<Owner>> =
            step.children.iter().flat_map(|&child| self.steps[child].slots.iter().copied()).collect();
        if let Some(id) = step.production {
            let production = &grammar.productions[id];
            let split = grammar.symbols[production.left].slots;
            for &SharedSlot { left, right } in &production.shared {
                let owner = combined[left].or(combined[split + right]);
                (combined[left], combined[split + right]) = (owner, owner);
            }
        }
        combined
    }

    /// Whether the learned sets refute the marking.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn is_refuted(&self, system: &System, sets: &Sets<'_>, budget: &Budget) -> Result<bool, Stop> {
        let mut pace = budget.pace();
        let mut elements: Vec<Vec<u64>> = vec![vec![]; self.steps.len()];
        for here in (0..self.steps.len()).rev() {
            pace()?;
            let step = &self.steps[here];
            let mut bits = vec![];
            if let Some(production) = step.production {
                let right = step.children.get(1).map(|&child| elements[child].as_slice());
                sets.join_elements(production, &elements[step.children[0]], right, &mut bits);
            } else {
                let Owner { node, atom } = bound(step.slots[0]);
                let instance = sets.grammar().instance(system, self.tree.nodes[node].rule, atom);
                let start = step.creates.map(|_| self.tree.nodes[node].initial[atom]);
                bits = sets.leaf_elements(step.symbol, instance.component, start, self.marking[node][atom]);
            }
            elements[here] = bits;
        }
        Ok(sets.refutes(&elements[0]))
    }

    /// Returns the structure of the instance, parents first: for each step, the component that it creates and
    /// the steps that it joins.
    pub(crate) fn joins(&self, net: &Net) -> Joins<'_> {
        self.steps
            .iter()
            .map(|step| (step.creates.map(|_| component(net, step.creates)), &step.children[..]))
            .collect()
    }

    /// Returns the configuration and the node of each step, and the components in the slots of its parts (for a
    /// leaf, in its own slot).
    pub(crate) fn bindings(&self) -> impl Iterator<Item = (u32, usize, Vec<Option<Owner>>)> {
        self.steps.iter().map(|step| {
            let parts = step
                .children
                .iter()
                .map(|&child| &self.steps[child])
                .chain(step.children.is_empty().then_some(step));
            (step.configuration, step.node, parts.flat_map(|part| part.slots.iter().copied()).collect())
        })
    }

    /// Returns the automaton state of `set` at every step. `set` has a weight for each place of `net`.
    /// Returns `None` if summaries, which truncate linear sums, cannot represent the set.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn states(
        &self,
        system: &System,
        sets: &mut Sets<'_>,
        kind: InvariantKind,
        net: &Net,
        set: &[i8],
        budget: &Budget,
    ) -> Result<Option<Vec<(SymbolId, SetState)>>, Stop> {
        let mut pace = budget.pace();
        let mut initial = vec![0i64; self.steps.len()];
        let mut states: Vec<(SymbolId, SetState)> = Vec::with_capacity(self.steps.len());
        for here in (0..self.steps.len()).rev() {
            pace()?;
            let step = &self.steps[here];
            initial[here] = step.children.iter().map(|&child| initial[child]).sum();
            if let Some(Owner { node, atom }) = step.creates {
                let start = self.tree.nodes[node].initial[atom];
                initial[here] = i64::from(set[net.place(component(net, step.creates), start).index()]);
            }
            let parts = step.slots.iter().map(|&owner| Part::of(net, set, component(net, owner)));
            let parts = parts.map(|part| sets.parts.intern(system, part)).collect();
            let initial = level::initial(kind, initial[here]);
            let mut below = step.children.iter().map(|child| &states[self.steps.len() - 1 - child].1);
            let joined = step.production.zip(below.next());
            let summary = joined.map_or(Some(NOTHING), |(id, left)| sets.summary(id, left, below.next()));
            let Some(summary) = summary else { return Ok(None) };
            states.push((step.symbol, SetState { kind, parts, initial, summary }));
        }
        Ok(states.last().is_some_and(|(_, root)| sets.is_whole(root.summary)).then_some(states))
    }
}

/// The component in a slot of a finished derivation.
fn bound(slot: Option<Owner>) -> Owner {
    slot.expect("every variable of a complete instance has an owner")
}

/// The component in a slot of a finished derivation, in the net of its tree.
pub(crate) fn component(net: &Net, slot: Option<Owner>) -> ComponentId {
    let Owner { node, atom } = bound(slot);
    net.component_at(node, atom).expect("the net has a component for each instance atom")
}
