// Burns' mutual exclusion, each guard read in one step. A process has one flag, up in q4, q5 and
// q6. It gives way to flags on its left, and waits for those on its right.
//
// Source: Burns, Mutual exclusion with linear waiting using binary shared variables, SIGACT News
// 1978; as in Lynch, Distributed Algorithms, chapter 10.
// Known: safe for any number of processes (Abdulla, Haziza, Holík, VMCAI 2013, by views).
//
// Answer: never two in `q6`, and no deadlock. Of two with their flags up, the later one sees the
// other.

component Proc {
    states q1, q2, q3, q4, q5, q6;
    init q1;
    q1 -> q2;
    q2, q4 -back-> q1;
    guard flag: q4, q5, q6;
    q2 -up-> q3;
    q4 -check-> q5;
    guard noflag: q1, q2, q3;
    q3 -> q4;
    q5 -enter-> q6;
    q6 -> q1;
}

link proc(x) =
    <back(x) some flag left of x + up(x) all noflag left of x + check(x) all noflag left of x
      + enter(x) all noflag right of x>;

Procs() <- new x . <proc(x)> (Proc(x), Procs()) | new x . <proc(x)> (Proc(x));

critical q6;
