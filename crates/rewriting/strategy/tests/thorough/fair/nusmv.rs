//! Compares liveness verdicts with NuSMV. The variable `t` is the transition that fires next, or -1 once the
//! run has ended. Weak fairness becomes `JUSTICE`, and strong fairness `COMPASSION`.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::live::{Liveness, Places, Strength};
use paramcheck_rewriting_unfolding::net::{ComponentId, Net, NetTransitionId};
use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::tools::Session;

use super::Case;
use super::reference::Semantics;

fn model(Semantics { net, actions }: &Semantics<'_>) -> String {
    let mut text = format!(
        "MODULE main\nVAR t : -1..{0};\nINVAR t < {0}\nTRANS t < 0 -> next(t) < 0\n",
        net.transitions().len()
    );
    for (id, component) in net.components().enumerate() {
        let cases = net.transitions().iter().enumerate().filter_map(|(t, transition)| {
            Some(format!(
                "t = {t} : {}; ",
                transition.moves.iter().find(|one| one.component == id)?.to.index()
            ))
        });
        let cases = cases.collect::<String>();
        let c = id.index();
        let initial = component.initial.index();
        text += &format!("VAR c{c} : 0..{};\n", component.state_count);
        text += &format!("ASSIGN init(c{c}) := {initial}; next(c{c}) := case {cases}TRUE : c{c}; esac;\n");
    }
    for action in actions {
        let guard = |id: &NetTransitionId| {
            net.transitions()[*id]
                .moves
                .iter()
                .map(|one| format!("c{} = {}", one.component.index(), one.from.index()))
                .join(" & ")
        };
        text.extend(action.steps.iter().map(|id| format!("INVAR t = {} -> {}\n", id.index(), guard(id))));
        let enabled = action.steps.iter().map(guard).join(" | ");
        let fires = action.steps.iter().map(|id| format!("t = {}", id.index())).join(" | ");
        text += &match action.strength {
            Strength::Unfair => String::new(),
            Strength::Progress => format!("INVAR {enabled} -> t >= 0\n"),
            Strength::Weak => format!("JUSTICE {enabled} -> {fires}\n"),
            Strength::Strong => format!("COMPASSION ({enabled}, {fires})\n"),
        };
    }
    text
}

fn formula(net: &Net, live: &Liveness) -> Option<String> {
    let is_in = |id: ComponentId, places: &Places| {
        let own = places.iter().filter(|place| place.0 == net.components()[id].component_type);
        format!("(FALSE{})", own.map(|place| format!(" | c{} = {}", id.index(), place.1.index())).join(""))
    };
    let all = || net.components().indices();
    let has = |places| all().map(|id| is_in(id, places)).join(" | ");
    Some(match live {
        Liveness::Terminates => "F (t < 0)".to_owned(),
        Liveness::Eventually(goal) => format!("F ({})", has(goal)),
        Liveness::Recurs(goal) => format!("G F ({})", has(goal)),
        Liveness::Response { from, to } => {
            all().map(|id| format!("(G ({} -> F {}))", is_in(id, from), is_in(id, to))).join(" & ")
        }
        Liveness::ResponseBySome { from, to } => format!("G (({}) -> F ({}))", has(from), has(to)),
        Liveness::PossibleSome(_) | Liveness::PossibleEach(_) => return None,
    })
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_gives_the_same_verdicts() {
    // Check the formulas one by one, because NuSMV otherwise reorders them.
    let checks = (0..5).map(|number| format!("check_ltlspec -n {number}\n")).join("");
    let script = format!("set on_failure_script_quits\ngo\n{checks}quit\n");
    let mut by_fairness = 0;
    for case in seeds(40, 40).filter_map(Case::new) {
        let mut text = model(&Semantics::new(&case.system, &case.listed, &case.fairness));
        let mut own = Vec::new();
        for live in case.lives.iter().map(|live| &live.form) {
            let Some(formula) = formula(&case.listed, live) else { continue };
            text += &format!("LTLSPEC {formula}\n");
            let holds = case.holds(live, &case.fairness);
            by_fairness +=
                usize::from(holds && !case.holds(live, &case.fairness.at_most(Strength::Progress)));
            own.push(holds);
        }
        let mut session = Session::new();
        session.write("fair.smv", &text);
        session.write("script", &script);
        let printed = session.output("NuSMV", &["-dcx", "-source", "script", "fair.smv"]);
        let results = printed.lines().filter(|line| line.starts_with("-- specification"));
        assert_eq!(
            results.map(|line| line.ends_with("is true")).collect_vec(),
            own,
            "{}{text}{printed}",
            case.text
        );
    }
    assert!(by_fairness > 0, "{by_fairness}");
}
