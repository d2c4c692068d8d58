//! What reserved words mean, a sentence or two each.

use crate::document::Language;

/// Per word of rewriting systems what it begins.
const REWRITING: [(&str, &str); 34] = [
    (
        "component",
        "**component** NAME `{ … }`: a component type, a finite automaton. `busy -out-> idle;` is a transition on the port `out`, `a -> b;` one that fires alone.",
    ),
    ("states", "**states** `a, b;` the states of the component type."),
    ("init", "**init** `a;` where components of this type start; with several, or `*`, any of them."),
    ("final", "**final** `a;` where a component may rest: a marking in which all rest is no deadlock."),
    ("new", "**new** `x, y .` binds variables: each is a component that is created here or below."),
    ("ν", "**new** `x, y .` binds variables: each is a component that is created here or below."),
    (
        "forbid",
        "**forbid** `<a(x) b(y)>` is an error wherever components of one rule are in these states at once. With a name, an error of its own.",
    ),
    (
        "link",
        "**link** `name(x, y) = <…>;` names interactions and patterns, which rules insert by `<name(x, y)>`.",
    ),
    ("error", "**error** `name = …;` is a set of markings that must never be reached, in any instance."),
    (
        "critical",
        "**critical** `s, t;` is the error that two or more components are in these states at once.",
    ),
    (
        "live",
        "**live** `name = s ~> t;` says what must happen on every fair run of every instance: who is in `s` comes to `t`.",
    ),
    (
        "fair",
        "**fair** `weak p;` or `strong p;`: runs that neglect a transition on `p` do not count for live properties. `T ->` are the internal transitions of `T`, `*` all others.",
    ),
    ("unfair", "**unfair** `p;`: a transition on `p` need never fire, even if nothing else can."),
    ("weak", "**weak** fairness: a transition that stays enabled fires."),
    ("strong", "**strong** fairness: a transition that is enabled again and again fires."),
    (
        "always",
        "**always** `eventually t`: each component whose type has `t` is there again and again. With `some`: somebody is.",
    ),
    ("eventually", "**eventually** `some t`: somebody is in `t` once. Behind `always`: again and again."),
    (
        "possible",
        "**possible** `t`: whatever has happened, each component whose type has `t` can still get there. With `some`: somebody can.",
    ),
    (
        "terminates",
        "**terminates** says that every fair run ends. Whether it ends well is asked by `deadlock`.",
    ),
    ("system", "**system** `P;` the predicate that is the system; else that of the first rule."),
    ("deadlock", "**deadlock**: nothing can move, and some component is in a state that is not final."),
    (
        "guard",
        "**guard** `p: a, b;` offers the port `p` in these states, and stays there: for `all p` and `some p`.",
    ),
    (
        "all",
        "**all** `p`: everybody else whose type has the port takes part. Who is in a state without it blocks.",
    ),
    (
        "some",
        "**some** `p`: any one other component takes part by this port. In an error, `some a left of some b`: there are such components, all different. In a live property: somebody.",
    ),
    ("in", "`all p` **in** `A`: below the atoms of `A` in this rule. In `wsks { … }`: is a member of."),
    (
        "left",
        "**left of** `x`: whose atom stands before that of `x` when all rules are written out. In `wsks { … }`: `y left x`.",
    ),
    (
        "right",
        "**right of** `x`: whose atom stands after that of `x` when all rules are written out. In `wsks { … }`: `y right x`.",
    ),
    (
        "within",
        "**within** `P`: only below the nearest rule of `P`, this one included. In an error, `x within P y`: that rule is the same for both.",
    ),
    ("next", "`x` **next** `y`: x is left of y, and nobody is between. With `in S`: among those in S."),
    ("first", "`x` **first in** `S`: x is in S, and nobody in S is left of it."),
    ("last", "`x` **last in** `S`: x is in S, and nobody in S is right of it."),
    ("above", "`x` **above** `y`: y is created below a predicate atom of the rule that creates x."),
    ("below", "`x` **below** `y`: x is created below a predicate atom of the rule that creates y."),
    ("meets", "`x` **meets** `y`: an interaction names both. `x.p meets y.q`: by these ports."),
];

/// Per word of processes what it begins.
const PROCESSES: [(&str, &str); 11] = [
    ("system", "**system** `P;` the process that is checked."),
    ("check", "**check** `name = always …;` what must hold of the system."),
    ("always", "**always** `φ`: φ holds in every state that is reached."),
    ("eventually", "**eventually** `φ`: every run comes to a state in which φ holds."),
    ("ltl", "**ltl** `φ`: every run satisfies φ, a formula with `X F G U R W`."),
    ("deadlock", "**deadlock**: no state is reached that can't move and has not terminated."),
    ("did", "**did** `a`: the last step was `a`."),
    ("can", "**can** `a`: a step `a` is possible."),
    ("terminated", "**terminated**: the state has ended well."),
    ("tau", "**tau**: the invisible action."),
    ("τ", "**tau**: the invisible action."),
];

/// Per word of systems of agents what it begins.
const AGENTS: [(&str, &str); 37] = [
    (
        "system",
        "**system** `{ extern = …  environment = …  spawn = … }`: what there is, and processes that all kinds may call.",
    ),
    ("extern", "**extern** `= _n, _m`: parameters, whose values come from the command line."),
    ("environment", "**environment** `= x: 0; y[3]: 1`: variables that all agents share."),
    ("spawn", "**spawn** `= Kind: 3, Other: _n`: so many agents of each kind."),
    (
        "stigmergy",
        "**stigmergy** NAME `{ link = …  x: 0 }`: variables of which each agent has a copy; the newest value wins.",
    ),
    ("link", "**link** `= φ`: who hears whom; `1` sends, `2` receives."),
    ("agent", "**agent** KIND `{ interface = …  stigmergies = …  Behavior = … }`: a kind of agents."),
    ("interface", "**interface** `= x: 0; y: 0..5`: attributes, with the values they may have at first."),
    ("stigmergies", "**stigmergies** `= S; T`: those of which agents of this kind have copies."),
    ("assume", "**assume** `{ NAME = φ }`: what holds in every initial state."),
    ("check", "**check** `{ NAME = always φ }`: properties."),
    ("always", "**always** `φ`: every reachable state has φ. In a scope: all of its states."),
    (
        "finally",
        "**finally** `φ`: every run comes to a state with φ. Within `--steps`: the last state has φ.",
    ),
    ("eventually", "**eventually** `φ`: every run comes to a state with φ."),
    ("fairly", "**fairly** `φ`: as long as φ has not come, it still can."),
    ("ltl", "**ltl** `φ`: every run satisfies φ, conditions joined by `X F G U R W ! & | ->`."),
    ("fairly_inf", "**fairly_inf** `φ`: from every reachable state φ can be reached."),
    (
        "between",
        "**between** `(p) and (q), …`: scopes from p to the next q; those that never close are not judged.",
    ),
    (
        "from",
        "**from** `(p) until (q), …`: scopes from p to the next q; those that never close are judged too.",
    ),
    (
        "until",
        "**from** `(p) until (q), …`: scopes from p to the next q; those that never close are judged too.",
    ),
    ("thereIs", "**thereIs** `r`: some state of the scope has r."),
    ("precedes", "`s` **precedes** `r`: in the scope no r before the first s."),
    ("forall", "**forall** `Kind x, φ`: φ for all agents of the kind."),
    ("exists", "**exists** `Kind x, φ`: φ for some agent of the kind."),
    ("count", "**count** `Kind x, φ`: for how many agents of the kind φ is true; in blocks."),
    ("pick", "`p[] :=` **pick** `2 Kind where φ`: different agents other than oneself; in blocks."),
    ("where", "**where** `φ`: what must be so of oneself (`1`) and the candidate (`2`)."),
    ("of", "`x` **of** `e`: the variable of the agent with this number; takes everything to its right."),
    ("id", "**id**: the number of the agent."),
    ("undef", "**undef**: no value; a comparison with it is neither true nor false."),
    ("abs", "**abs** `(a)`: the number without its sign."),
    ("min", "**min** `(a, b)`: the smaller one."),
    ("max", "**max** `(a, b)`: the greater one."),
    ("if", "**if** `c` **then** `a` **else** `b`."),
    ("Skip", "**Skip**: a step that changes nothing."),
    ("Nil", "**Nil**: no step, and no end."),
    ("Behavior", "**Behavior**: the process that agents of the kind run."),
];

/// Per word of R-CHECK what it means.
const RCHECK: [(&str, &str); 31] = [
    ("enum", "**enum** NAME `{a, b}`: a type and its values; `enum channel` lists the channels."),
    ("message-structure", "**message-structure**`: x : T, …`: what messages may have."),
    ("property-variables", "**property-variables**`: p : T, …`: by which senders choose whom they address."),
    ("guard", "**guard** NAME`(x : T) := e;`: an abbreviation of a condition."),
    ("agent", "**agent** NAME: a kind of agents, with locals and what it repeats."),
    ("local", "**local**`: x : T, …`: the variables that this agent alone sees."),
    ("init", "**init**`: e`: what holds of the locals in the beginning."),
    ("relabel", "**relabel**`: p <- e`: the value of a property variable, over the locals."),
    ("receive-guard", "**receive-guard**`: e`: the channels `chan` to which it is connected, beside `*`."),
    ("repeat", "**repeat**`: P`: what it does, again and again."),
    ("rep", "**rep** `P`: a loop without an end of its own; leave it by `+`."),
    ("system", "**system** `= Kind(name, e) || …`: the instances."),
    ("SPEC", "**SPEC** `φ`: a property of every run, in LTOL."),
    ("GET", "**GET**`@(e)(data)[…]`: gets from the instance `e`, or from any that satisfies `e`."),
    ("SUPPLY", "**SUPPLY**`@(any)(data)[…]`: serves a `GET`; with `myself` only those who name it."),
    ("chan", "**chan**: the channel of the message."),
    ("myself", "**myself**: this instance."),
    ("location", "**location**: the type whose values are the instances."),
    ("sender", "**sender**: who sent the message on a channel."),
    ("supplier", "**supplier**: who supplied, point to point."),
    ("getter", "**getter**: who got, point to point."),
    ("p2p", "**p2p**: the step is point to point."),
    ("forall", "**forall** `k : Kind . φ`: φ of each instance. `forall(e)`: the send guard implies e."),
    ("exists", "**exists** `k : Kind . φ`: φ of some instance. `exists(e)`: the send guard allows e."),
    ("PROGRESS", "**PROGRESS**: some step is possible."),
    ("X", "**X** `φ`: φ at the next point."),
    ("F", "**F** `φ`: φ now or later."),
    ("G", "**G** `φ`: φ now and ever after."),
    ("U", "**U**: `φ U ψ` is ψ now or later, and φ until then."),
    ("R", "**R**: `φ R ψ` is ψ until both hold together, or for ever."),
    ("W", "**W**: `φ W ψ` is `φ U ψ`, or φ for ever."),
];

/// What a reserved word means.
pub(super) fn keyword(word: &str, language: Language) -> Option<&'static str> {
    let table: &[(&str, &str)] = match language {
        Language::Rewriting => &REWRITING,
        Language::Ccs | Language::Chor => &PROCESSES,
        Language::Labs => &AGENTS,
        Language::Rcheck => &RCHECK,
    };
    table.iter().find(|(name, _)| *name == word).map(|(_, what)| *what)
}
