//! The invariants of a safety proof, instantiated in one instance, and the argument that uses them.

use itertools::Itertools;
use paramcheck_interface::{Explanation, Failure, Invariant, InvariantMember};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_explanation::{Explained, ShownSet, Subject};
use paramcheck_rewriting_protocol::instance::{Instance, signature};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::term::print_term;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::{Explainer, SetProof, with_list};
use crate::model::instance::SelectedInstance;
use crate::model::{sizes, words};
use crate::pictures::{self, Scene};

/// The maximum number of families that are drawn.
const MAX_DRAWN: usize = 24;

/// The maximum number of members that are shown for a family.
const MAX_MEMBERS: usize = 4;

impl Explainer<'_> {
    /// Explains a proof, with the members of its invariants in the `chosen` instance or the example.
    pub(super) fn sets(
        &self,
        proof: &SetProof<'_>,
        chosen: Option<SelectedInstance>,
    ) -> Result<Explanation, Failure> {
        let only = |remark| Ok(Explanation { remarks: vec![remark], ..Explanation::default() });
        if proof.proved.invariants.is_empty() {
            return only(conclusion_without_invariants(proof));
        }
        let explained = match proof.explained(self.budget) {
            Ok(explained) => explained,
            Err(reason) => return only(format!("no explanation: {reason}")),
        };

        let example = proof.project(&explained.net);
        let mut remarks = vec![conclusion(&sizes::of_tree(self.system, &example), &explained, proof)];
        remarks.extend(self.excluded(&example));
        remarks.extend(notation(proof.subject(), &explained.sets));
        remarks.extend(limits(self.system, &example, &explained));
        remarks.extend(unused_kinds(&proof.proved.invariants, &explained.sets));

        let lifted = chosen.map(|instance| proof.lift(&instance.net, self.budget)).transpose()?;
        let net = lifted.as_ref().unwrap_or(&explained.net);
        let mut result = self.within(&proof.project(net), remarks);
        for (set, number) in explained.sets.iter().zip(1..) {
            self.budget.check()?;
            result.invariants.push(Invariant {
                kind: set.kind.to_string(),
                summary: set.statement.clone(),
                because: with_list(&set.because, &set.steps),
                members: self.members(proof.subject(), net, set, number),
            });
        }
        Ok(result)
    }

    /// A note on an `example` that the model's assumptions exclude.
    fn excluded(&self, example: &RewritingTree) -> Option<String> {
        let protocol = self.protocol;
        if protocol.parameters.assumptions.is_empty() {
            return None;
        }

        let net = unfold(&protocol.architecture, &Expansion::project(protocol, example));
        let instance = Instance::new(protocol, &net, &signature(protocol, []), self.budget).ok()?;
        let note = "note: `assume` excludes that instance; it only illustrates the invariants";
        instance.parameter_values().is_empty().then(|| note.to_owned())
    }

    /// Returns the first members in `net` of the invariant with this `number`.
    fn members(
        &self,
        subject: Subject<'_>,
        net: &Net,
        set: &ShownSet,
        number: usize,
    ) -> Vec<InvariantMember> {
        let initial = net.initial();
        let scene = Scene::new(subject.system, net, &initial);

        let mut members = Vec::new();
        for (weights, nth) in set.members(subject.system, net).iter().zip(1..=MAX_MEMBERS) {
            let title = format!("Invariant {number}.{nth} ({})", set.kind);
            let draw = || pictures::invariant(scene, weights);
            members.push(InvariantMember {
                places: subject.places(net, weights),
                formula: set.formula(subject, net, weights),
                picture: if number <= MAX_DRAWN { self.picture("proof", &title, draw) } else { None },
            });
        }
        members
    }
}

fn conclusion_without_invariants(proof: &SetProof<'_>) -> String {
    let lemmas = proof.proved.lemmas.iter().map(|lemma| format!("`{}`", lemma.property)).join(" and ");
    let reason = if !lemmas.is_empty() {
        format!("the property follows from the proof of {lemmas}")
    } else if proof.subject().valuations.is_some() {
        "no combination of the local states that steps produce violates the property".to_owned()
    } else {
        "no instance has an error state, reachable or not".to_owned()
    };
    format!("conclusion: {reason}, so no invariant is needed")
}

/// Notes on the notation that the statements about variables use.
fn notation(subject: Subject<'_>, sets: &[ShownSet]) -> Vec<String> {
    let Some(valuations) = subject.valuations else { return Vec::new() };
    let occurs = |text: &str| sets.iter().any(|set| set.statement.contains(text));

    let mut notes =
        Vec::from_iter(occurs("`]").then(|| "note: […] is 1 if it is true, and otherwise 0".to_owned()));
    for name in valuations.arbitrary.iter().filter(|name| occurs(name)) {
        notes.push(format!("note: `{name}` is an arbitrary but fixed value of that type"));
    }
    notes
}

/// A note on the instances that the explanation does not cover.
fn limits(
    system: &System,
    example: &RewritingTree,
    Explained { sets, missing_rules, .. }: &Explained,
) -> Option<String> {
    if !sets.iter().all(ShownSet::is_general) {
        return Some(format!(
            "note: no general form was found for the invariants of one instance, so others may need their own. \
             The instance is {}, and [c s] is 1 if component c is in state s",
            print_term(system, example)
        ));
    }

    let rules = missing_rules.join(" or ");
    (!rules.is_empty()).then(|| format!("note: instances that use rule {rules} may need further invariants"))
}

/// A note on the kinds of invariants that the verdict names, but that no family has.
fn unused_kinds(kinds: &[InvariantKind], families: &[ShownSet]) -> Option<String> {
    let unused = kinds.iter().filter(|kind| families.iter().all(|set| set.kind != **kind));
    let unused = unused.map(InvariantKind::to_string).collect_vec();
    let names = unused.iter().map(String::as_str).collect_vec();
    (!names.is_empty()).then(|| {
        format!(
            "note: the certificate also has {} invariants, which this argument does not use",
            words::listed(&names)
        )
    })
}

/// The claim about all sizes, which rests on the certificate, and the consequence of the invariants for the error, which
/// is known only for the example instance.
fn conclusion(size: &str, explained: &Explained, proof: &SetProof<'_>) -> String {
    let mut causes = match explained.sets.len() {
        0 | 1 => "violates invariant 1".to_owned(),
        last => format!("violates invariant {} or {last}", (1..last).join(", ")),
    };
    if proof.subject().valuations.is_some() {
        causes += ", or has a local state that no step produces";
    }
    for lemma in &proof.proved.lemmas {
        causes += &format!(", or contradicts the proof of `{}`", lemma.property);
    }

    let claim = "conclusion: the certificate excludes the error for all sizes";
    match explained.is_sufficient {
        true => format!("{claim}. For example, with {size}, each error state {causes}"),
        false => format!("{claim}, but this argument misses some error states with {size}"),
    }
}
