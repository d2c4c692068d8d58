//! A collective of an instance, everything by name: who may take part by which port.

use serde::Serialize;

use crate::report::names;
use paramcheck_model::collective::Quantifier;
use paramcheck_model::system::System;
use paramcheck_nets::instance::collective::Collective;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::index::Idx;

/// An interaction with `all` or `some`, at one node of the tree.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct NamedCollective {
    /// The label of its rule.
    pub rule: String,
    /// The node where that rule is applied.
    pub node: usize,
    /// Its position in the rule, from 0.
    pub interaction: usize,
    /// The interaction as in the model, links inserted.
    pub text: String,
    /// The named participants, then the quantified ones.
    pub participants: Vec<Covered>,
}

/// Whom one participant of a collective stands for.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Covered {
    /// `all` or `some`; `None` for a named participant.
    pub quantifier: Option<&'static str>,
    /// The port.
    pub port: String,
    /// The one that is named; or those of the region that have the port and are not named.
    pub components: Vec<String>,
}

impl NamedCollective {
    /// A collective of `net`, an instance of `system`.
    pub fn new(system: &System, net: &Net, collective: &Collective) -> Self {
        let rule = &system.rules[collective.rule];
        let participants = collective.participants(system).map(|(quantifier, port, members)| Covered {
            quantifier: quantifier.map(Quantifier::word),
            port: system.ports[port].clone(),
            components: members.iter().map(|menu| net.components()[menu.component].name.clone()).collect(),
        });
        NamedCollective {
            rule: rule.label.clone(),
            node: collective.node,
            interaction: collective.interaction.index(),
            text: names::interaction(system, rule, &rule.interactions[collective.interaction]),
            participants: participants.collect(),
        }
    }

    /// `Bus.1: write(Cache#1) all kill(Cache#2, Cache#3)`
    pub fn line(&self) -> String {
        let participants = self.participants.iter().map(|Covered { quantifier, port, components }| {
            let quantifier = quantifier.map_or_else(String::new, |word| format!("{word} "));
            format!("{quantifier}{port}({})", components.join(", "))
        });
        format!("{}: {}", self.rule, itertools::join(participants, " "))
    }
}
