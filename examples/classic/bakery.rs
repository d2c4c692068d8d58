// The bakery algorithm, with positions for tickets: a new ticket is to the right of all others,
// and the leftmost is served.
//
// Source: Lamport, A new solution of Dijkstra's concurrent programming problem, CACM 1974.
// Known: safe for any number of processes (Lamport). This form is a standard example of regular
// model checking (Bouajjani, Jonsson, Nilsson, Touili, CAV 2000).
//
// Answer: all proved. Nobody to the left of who is inside has a ticket, or can get one.

component Proc {
    states out, wait, crit;
    init out;
    out -ticket-> wait;
    guard none: out;
    wait -enter-> crit;
    crit -> out;
}

link proc(x) = <ticket(x) all none right of x + enter(x) all none left of x>;

Procs() <- new x . <proc(x)> (Proc(x), Procs()) | new x . <proc(x)> (Proc(x));

critical crit;
