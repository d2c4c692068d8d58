//! Instances as PNML place/transition nets, in the format of the Model Checking Contest. The net has one page
//! and one place per component state. Arc weights are all 1, so they are omitted.
//!
//! Each component is declared as a unit of a nested-unit Petri net (NUPN): at most one of its places is
//! marked. Tools can use this to store markings in fewer bits.

use std::fmt::Write as _;

use paramcheck_base::index::Idx;
use paramcheck_text::comment::in_xml;
use paramcheck_text::names::Names;
use quick_xml::escape::escape;

use crate::export::emit::{ExportedInstance, NotEmitted};

/// Writes the net in PNML.
///
/// # Errors
/// The quantified interactions have too many choices.
pub fn pnml(instance: &ExportedInstance<'_>) -> Result<String, NotEmitted> {
    let net = instance.expanded()?;
    Ok(write(&ExportedInstance { net: &net, ..*instance }))
}

fn write(instance: &ExportedInstance<'_>) -> String {
    let ExportedInstance { system, net, .. } = *instance;
    let preorder = instance.preorder();
    let mut names = Names::new(&[]);
    // The id of each place, in the net's order: component by component.
    let places: Vec<String> = net
        .components()
        .iter()
        .flat_map(|component| {
            let states = system.types[component.component_type].states.iter();
            states.map(|state| format!("{}.{}", component.name, state.name)).collect::<Vec<_>>()
        })
        .map(|name| names.take(&name))
        .collect();
    let units: Vec<String> =
        net.components().iter().map(|c| names.take(&format!("unit_{}", c.name))).collect();
    let root = names.take("units");
    let transitions: Vec<String> =
        (1..=net.transitions().len()).map(|number| names.take(&format!("t{number}"))).collect();
    let [net_id, page] = ["net", "page"].map(|name| names.take(name));

    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<!--\n");
    text += &in_xml(&instance.heading());
    let _ = write!(
        text,
        "-->\n<pnml xmlns=\"http://www.pnml.org/version-2009/grammar/pnml\">\n\
         <net id=\"{net_id}\" type=\"http://www.pnml.org/version-2009/grammar/ptnet\">\n\
         <name><text>{}</text></name>\n<page id=\"{page}\">\n",
        escape(system.name())
    );
    for (id, component) in net.components().enumerate() {
        let origin = format!("{}: {}", component.name, instance.component_origin(component, &preorder));
        let _ = writeln!(text, "<!-- {} -->", in_xml(&origin));
        for (state, definition) in system.types[component.component_type].states.enumerate() {
            let place = &places[net.place(id, state).index()];
            let name = format!("{}.{}", component.name, definition.name);
            let _ = write!(text, "<place id=\"{place}\"><name><text>{}</text></name>", escape(name));
            if state == component.initial {
                text.push_str("<initialMarking><text>1</text></initialMarking>");
            }
            text.push_str("</place>\n");
        }
    }
    let mut arcs = 0;
    for (id, transition) in net.transitions().enumerate() {
        let name = &transitions[id.index()];
        let _ = writeln!(text, "<!-- {} -->", in_xml(&instance.origin(id, &preorder)));
        let rule = &system.rules[net.transitions()[id].rule].label;
        let title = format!("{rule}: {}", net.transition_name(system, id));
        let _ = writeln!(
            text,
            "<transition id=\"{name}\"><name><text>{}</text></name></transition>",
            escape(title)
        );
        for m in &transition.moves {
            let [from, to] = [m.from, m.to].map(|state| &places[net.place(m.component, state).index()]);
            for (source, target) in [(from, name), (name, to)] {
                arcs += 1;
                let arc = names.take(&format!("a{arcs}"));
                let _ = writeln!(text, "<arc id=\"{arc}\" source=\"{source}\" target=\"{target}\"/>");
            }
        }
    }
    let _ = write!(
        text,
        "<toolspecific tool=\"nupn\" version=\"1.1\">\n\
         <size places=\"{}\" transitions=\"{}\" arcs=\"{arcs}\"/>\n\
         <structure units=\"{}\" root=\"{root}\" safe=\"true\">\n\
         <unit id=\"{root}\"><places/><subunits>{}</subunits></unit>\n",
        net.place_count(),
        net.transitions().len(),
        units.len() + 1,
        units.join(" "),
    );
    let mut first = 0;
    for (unit, component) in units.iter().zip(net.components()) {
        let of_component = &places[first..first + component.state_count];
        first += component.state_count;
        let _ = writeln!(
            text,
            "<unit id=\"{unit}\"><places>{}</places><subunits/></unit>",
            of_component.join(" ")
        );
    }
    text += "</structure>\n</toolspecific>\n</page>\n</net>\n</pnml>\n";
    text
}
