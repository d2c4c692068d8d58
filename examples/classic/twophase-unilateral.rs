// Two-phase commit with a slip: a prepared participant may lose patience and abort alone.
//
// Source: Gray, Notes on data base operating systems, 1978, with a mistake of ours.
// Known: a prepared participant must wait for the decision (the same notes).
//
// Answer: `split` is violated by two participants: one aborts alone, the other commits.

component Coordinator {
    states start, asking, committed, aborted;
    init start;
    final committed, aborted;
    start -ask-> asking;
    asking -commit-> committed;
    asking -abort-> aborted;
}

component Participant {
    states idle, prepared, refused, committed, aborted;
    init idle;
    final committed, aborted;
    idle -query-> prepared;
    idle -query-> refused;
    prepared -> aborted; // the slip
    prepared -docommit-> committed;
    guard docommit: aborted;
    prepared, refused -doabort-> aborted;
    guard doabort: aborted;
}

System() <- new c .
    <ask(c) all query + commit(c) all docommit + abort(c) all doabort>
    (Coordinator(c), Participants());
Participants() <- new x . (Participant(x), Participants()) | new x . (Participant(x));

error split = #Participant.committed >= 1 & #Participant.aborted >= 1;
