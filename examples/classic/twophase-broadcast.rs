// Two-phase commit. The coordinator asks all at once, commits if all are prepared, and aborts all
// if one refuses.
//
// Source: Gray, Notes on data base operating systems, 1978.
// Known: atomic; it blocks if the coordinator fails (Skeen, SIGMOD 1981), which it never does
// here.
//
// Answer: all proved. Everybody learns the decision in the step that makes it.

component Coordinator {
    states start, asking, committed, aborted;
    init start;
    final committed, aborted;
    start -ask-> asking;
    asking -commit-> committed;
    asking -abort-> aborted;
}

component Participant {
    states idle, asked, prepared, refused, committed, aborted;
    init idle;
    final committed, aborted;
    idle -query-> asked;
    asked -> prepared;
    asked -> refused;
    prepared -docommit-> committed;
    asked, prepared, refused -doabort-> aborted;
    refused -veto-> aborted;
}

System() <- new c .
    <ask(c) all query + commit(c) all docommit + abort(c) some veto all doabort>
    (Coordinator(c), Participants());
Participants() <- new x . (Participant(x), Participants()) | new x . (Participant(x));

error split = #Participant.committed >= 1 & #Participant.aborted >= 1;
error early = #Coordinator.committed >= 1 & #Participant.prepared + #refused >= 1;
error against = #Participant.committed >= 1 & #refused >= 1;
