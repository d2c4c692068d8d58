// Dijkstra's mutual exclusion, each guard read in one step. In p1 to p7 the shared pointer points
// to the process, in n1 to n7 it does not. Its flag is 0 at 1 and 7, 2 at 5 and 6, else 1.
//
// Source: Dijkstra, Solution of a problem in concurrent programming control, CACM 1965.
// Known: safe for any number of processes (Abdulla, Haziza, Holík, VMCAI 2013, by views).
//
// Answer: all proved. Who enters sees no other flag at 2, and keeps its own there.

component Proc {
    states n1, n2, n3, n4, n5, n6, n7, p1, p2, p3, p4, p5, p6, p7;
    init n1;
    n1 -> n2;
    p1 -> p2;
    n2 -free-> n3;
    p2 -free-> p3;
    guard freed: n1, n2, n3, n4, n5, n6, n7, p1, p7; // who has the pointer has flag 0
    n3 -point-> p4;
    p3 -point-> p4;
    n1, p1 -lose-> n1;
    n2, p2 -lose-> n2;
    n3, p3 -lose-> n3;
    n4, p4 -lose-> n4;
    n5, p5 -lose-> n5;
    n6, p6 -lose-> n6;
    n7, p7 -lose-> n7;
    n4 -> n5;
    p4 -> p5;
    n5 -enter-> n6;
    p5 -enter-> p6;
    guard noflag2: n1, n2, n3, n4, n7, p1, p2, p3, p4, p7;
    n5 -back-> n2;
    p5 -back-> p2;
    guard flag2: n5, n6, p5, p6;
    n6 -> n7;
    p6 -> p7;
    n7 -> n1;
    p7 -> p1;
}

link proc(x) = <free(x) all freed + point(x) all lose + enter(x) all noflag2 + back(x) some flag2>;

Procs() <- new x . <proc(x)> (Proc(x), Procs()) | new x . <proc(x)> (Proc(x));

critical n6, p6;

error pointers = #p1 + #p2 + #p3 + #p4 + #p5 + #p6 + #p7 >= 2;
