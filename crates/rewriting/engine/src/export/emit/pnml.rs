//! Instances as PNML place/transition nets, in the format of the Model Checking Contest. The net has one page.
//! Arc weights are all 1, so they are omitted.
//!
//! Each component or variable is declared as a unit of a nested-unit Petri net (NUPN): at most one of its places is
//! marked. Tools can use this to store markings in fewer bits.

use std::fmt::Write as _;

use paramcheck_text::comment::in_xml;
use paramcheck_text::names::Names;
use quick_xml::escape::escape;

use super::PetriNet;

/// Writes the net in PNML.
pub fn pnml(net: &PetriNet) -> String {
    let mut names = Names::new(&[]);
    let mut places: Vec<Vec<String>> = Vec::new();
    for unit in &net.units {
        places.push(
            unit.places.iter().map(|place| names.take(&format!("{}.{}", unit.name, place.label))).collect(),
        );
    }
    let units: Vec<String> =
        net.units.iter().map(|unit| names.take(&format!("unit_{}", unit.name))).collect();
    let root = names.take("units");
    let transitions: Vec<String> =
        (1..=net.transitions.len()).map(|number| names.take(&format!("t{number}"))).collect();
    let [net_id, page] = ["net", "page"].map(|name| names.take(name));

    let mut text = String::from("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<!--\n");
    text += &in_xml(&net.heading);
    let _ = write!(
        text,
        "-->\n<pnml xmlns=\"http://www.pnml.org/version-2009/grammar/pnml\">\n\
         <net id=\"{net_id}\" type=\"http://www.pnml.org/version-2009/grammar/ptnet\">\n\
         <name><text>{}</text></name>\n<page id=\"{page}\">\n",
        escape(&net.name)
    );

    for (unit, ids) in net.units.iter().zip(&places) {
        let _ = writeln!(text, "<!-- {} -->", in_xml(&format!("{}: {}", unit.name, unit.origin)));
        for (position, (place, id)) in unit.places.iter().zip(ids).enumerate() {
            let _ = write!(text, "<place id=\"{id}\"><name><text>{}</text></name>", escape(&place.name));
            if position == unit.initial {
                text.push_str("<initialMarking><text>1</text></initialMarking>");
            }
            text.push_str("</place>\n");
        }
    }

    let mut arcs = 0;
    for (transition, name) in net.transitions.iter().zip(&transitions) {
        let _ = writeln!(text, "<!-- {} -->", in_xml(&transition.origin));
        let _ = writeln!(
            text,
            "<transition id=\"{name}\"><name><text>{}</text></name></transition>",
            escape(&transition.name)
        );
        for m in &transition.moves {
            let [from, to] = [m.from, m.to].map(|position| &places[m.unit][position]);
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
        places.iter().map(Vec::len).sum::<usize>(),
        net.transitions.len(),
        units.len() + 1,
        units.join(" "),
    );
    for (unit, own) in units.iter().zip(&places) {
        let _ = writeln!(text, "<unit id=\"{unit}\"><places>{}</places><subunits/></unit>", own.join(" "));
    }
    text += "</structure>\n</toolspecific>\n</page>\n</net>\n</pnml>\n";
    text
}
