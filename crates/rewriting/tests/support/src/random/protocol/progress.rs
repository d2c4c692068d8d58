//! Generates protocols with references, counters and hints. Each is a correct protocol with a few random changes, so
//! that a property often has a proof by an equation, an order or a lemma, and often just fails to hold.

use super::Random;

/// The percentage of choices that deviate from the first alternative.
const DEVIATION: usize = 12;

/// Models in which `<<a ~~ b>>` is mostly `a`, and `[[a ~~ b]]` is either with the same probability.
const TEMPLATES: [&str; 6] = [
    // A reference count for each page.
    "component P { var open: bool = true; var pins: <<0..#T ~~ 0..#P ~~ 0..2>> = <<0 ~~ 0 ~~ 1>>; }
component T { var page: P? = none; }
action pin(t: T, p: P) when <<p.open ~~ true>> & <<t.page == none ~~ t.page != p ~~ p.pins == 0>> {
    t.page := p; <<p.pins += 1; ~~ p.pins := 1; ~~ if p.pins < 2 { p.pins += 1; } ~~ for q in P { q.pins += 1; }>> }
[[action unpin(t: T) when <<t.page != none ~~ true>> { t.page.pins -= <<1 ~~ 2>>; t.page := none; }
~~ action unpin(t: T, p: P) when <<t.page == p ~~ t.page != none>> { p.pins <<-= 1 ~~ := 0>>; t.page := none; }]]
action close(p: P) when p.pins <<== 0 ~~ <= 1 ~~ < #T>> { p.open := false; }
[[ ~~ ~~ action give(t, u: T) when <<u.page == none ~~ t != u>> { u.page := t.page; t.page := none; }
~~ action hop(t: T, p, q: P) when t.page == p & q.open & <<p != q ~~ true>> { p.pins -= 1; q.pins += 1; t.page := q; }]]
system many P, many T;
[[ ~~ invariant counted = forall p in P: p.pins == count(t in T: <<t.page == p ~~ t.page != none>>);]]
invariant it = forall t in T: t.page != none => [[t.page.open ~~ t.page.pins > <<0 ~~ 1>>]];",
    // A shared counter that goes up or down, with a hint for its liveness.
    "[[var n: 0..#T = <<0 ~~ 1>>; def used = n; const UP = 1; ~~ var n: 0..#T = <<#T ~~ #T - 1>>; def used = #T - n; const UP = -1;]]
var owner: T? = none;
component T { states a, b, c; init <<a ~~ a, b>>; }
action enter(t: T) when t.state <<== a ~~ != c>> & <<owner == none ~~ owner != t>> { t.state := b; n += UP; }
action leave(t: T) when t.state == b { let m = n - UP; <<  ~~ n := m - UP; ~~ n := m + UP;>> n := m; t.state := [[a ~~ c]]; }
action lock(t: T) when owner == none & [[used == 0 ~~ true ~~ used <= <<0 ~~ 1>>]] { owner := t; }
[[ ~~ ~~ action reset(t: T) { n -= UP * used; for j in <<T ~~ other T>> { j.state := a; } }]]
system many T;
<<fair weak leave; ~~ unfair leave;>>
def inside(t: T) = t.state == [[b ~~ a]];
[[ ~~ invariant counted = n == <<(if UP == 1 then #b else #T - #b) ~~ #b + #c>>;]]
[[invariant it = owner != none => #b == 0; ~~ live it = owner != none ~> used == <<0 ~~ 1>> by inside;
~~ live one = forall t in T: t.state == b ~> t.state != b by one; live it = owner != none ~> used == 0 by one, inside;]]",
    // A walk along references, which ends because of an order from history.
    "var at: N? = none;
component N { var parent: N? = none; }
action unite(a, b: N) when <<a != b ~~ true>> & <<a.parent == none ~~ true>> & <<b.parent == none ~~ b.parent != a>> { a.parent := b; }
action find(n: N) when <<at == none ~~ at != n>> { at := n; }
action climb() when at != none { at := at.parent; }
<< ~~ action cut(n: N) when [[n != at ~~ true ~~ at == none]] { n.parent := none; }>>
system many N;
unfair unite, find; <<fair weak climb; ~~ unfair climb;>>
def deeper(a, b: N) = longer(<<a.parent != none ~~ a.parent == none>>, <<b.parent != none ~~ b == at>>);
def remains(n: N) = at != none & <<deeper(at, n) ~~ deeper(n, at)>>;
[[live it = at != none ~> at == none by remains;
~~ invariant it = forall a, b in N: a.parent == b => <<deeper(a, b) ~~ deeper(b, a)>>;]]",
    // A tree whose oldest member is its root.
    "component N { var member: bool = false; var parent: N? = none; }
action found(n: N) when <<forall j in N: !j.member ~~ !n.member>> { n.member := true; }
action join(n, p: N) when <<!n.member ~~ n != p & n.parent == none ~~ n != p & p.parent != n>> & <<p.member ~~ n != p>> {
    n.member := true; n.parent := p; }
action leave(n: N) when <<forall c in N: c.parent != n ~~ n.parent != none ~~ true>> { n.member := false; n.parent := none; }
system many N;
def joined(n: N) = <<n.member ~~ n.parent != none>>;
def older(a, b: N) = <<longer(a.member, b.member) ~~ a.member ~~ b.parent == a ~~ a != b>>;
invariant it = (exists n in N: n.member) => exists n in N: n.member &
    [[(forall c in N: c.parent != n) ~~ (forall c in N: c.parent != n) ~~ n.parent == none]] <<by older, joined ~~ >>;",
    // A lemma for a target that may move.
    "component N { }
var at, target: N = any;
action visit(n: N) { << ~~ if n == target { target := at; } ~~ if n == target & #N > 2 { target := at; }>> at := n; }
<< ~~ action flee(n: N) when [[n != at ~~ at == target ~~ n left of target]] { target := n; }>>
system many N;
<<fair weak visit; ~~ unfair visit; ~~ fair strong visit;>>
def hunted(n: N) = n <<== ~~ !=>> [[target ~~ target ~~ at]];
live turn = forall n in N: <<true ~~ n != target ~~ at left of n>> ~> <<at == n ~~ at == n | n == target>> by turn;
live it = [[true ~~ at != target]] ~> at == target by turn, hunted;",
    // An induction along references that lead to one side.
    "component N { var busy: bool = false; var awaits: N? = none; }
action begin(n: N) when !n.busy { n.busy := true; }
action call(n, m: N) when !n.busy & <<[[n left of m ~~ m left of n]] ~~ n != m ~~ !(m left of n)>> { n.busy := true; n.awaits := m; }
action end(n: N) when n.busy & (n.awaits == none | !n.awaits.busy) { n.busy := false; <<n.awaits := none; ~~ >> }
system many N;
unfair begin, call; fair <<strong ~~ weak>> end;
def blocks(n, m: N) = <<n.awaits == m ~~ n == m ~~ m.busy>>;
live it = forall n in N: n.busy ~> !n.busy by it, blocks;",
];

/// Returns the text of a model. Its main property is `it`.
pub(super) fn model(random: &mut Random) -> String {
    // The templates with counters have more variants, and are chosen twice as often.
    let mut text = TEMPLATES[random.below(TEMPLATES.len() + 2) % TEMPLATES.len()].to_owned();

    // The last choice contains no other.
    while let Some(start) = text.rfind("<<").max(text.rfind("[[")) {
        let is_uniform = text[start..].starts_with('[');
        let end = start + text[start..].find(if is_uniform { "]]" } else { ">>" }).expect("a closed choice");
        let alternatives: Vec<_> = text[start + 2..end].split("~~").collect();

        let chosen = if is_uniform {
            random.pick(&alternatives)
        } else if random.chance(DEVIATION) {
            random.pick(&alternatives[1..])
        } else {
            &alternatives[0]
        };
        text = format!("{}{}{}", &text[..start], chosen.trim(), &text[end + 2..]);
    }
    text + "\n"
}
