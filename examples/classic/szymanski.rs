// Szymanski's mutual exclusion, each guard read in one step. Processes gather in a waiting room,
// close its door, and leave it from the left. The flags follow from the location: b (wants) in l1;
// s (in the room) in l3, l5, l6, l7; w (waits) in l3, l4.
//
// Source: Szymanski, A simple solution to Lamport's concurrent programming problem with linear
// wait, ICS 1988.
// Known: safe for any number of processes (Abdulla, Haziza, Holík, VMCAI 2013, by views).
//
// Answer: never two in `l7`, and no deadlock. No single set of places shows the first; pairs do.

component Proc {
    states l0, l1, l2, l3, l4, l5, l6, l7;
    init l0;
    l0 -> l1;
    l1 -enter-> l2;
    guard outside: l0, l1, l2, l4; // nobody else has s
    l2 -> l3;
    l3 -step-> l4;
    guard neither: l0, l2, l5, l6, l7; // somebody has neither b nor w
    l3 -close-> l5;
    guard either: l1, l3, l4; // all others have b or w
    l4 -follow-> l5;
    guard inside: l5, l6, l7; // somebody has s and not w
    l5 -wait-> l6;
    guard doorless: l0, l1, l2, l5, l6, l7; // nobody else has w
    l6 -go-> l7;
    l7 -> l0;
}

link proc(x) =
    <enter(x) all outside + step(x) some neither + close(x) all either + follow(x) some inside
      + wait(x) all doorless + go(x) all outside left of x>;

Procs() <- new x . <proc(x)> (Proc(x), Procs()) | new x . <proc(x)> (Proc(x));

critical l7;
