// Readers and writers, by global guards. A writer enters an empty room, a reader one without a
// writer.
//
// Source: Courtois, Heymans and Parnas, Concurrent control with readers and writers, CACM 1971.
// Known: safe; writers can starve (the same paper).
//
// Answer: no error is reached. Whoever enters has looked at everybody else.

component Proc {
    states idle, read, write;
    init idle;
    idle -toread-> read;
    guard nowriter: idle, read;
    idle -towrite-> write;
    guard nobody: idle;
    read, write -> idle;
}

link proc(x) = <toread(x) all nowriter + towrite(x) all nobody>;

Room() <- new x . <proc(x)> (Proc(x), Room()) | new x . <proc(x)> (Proc(x));

error writers = #write >= 2;
error mixed = #write >= 1 & #read >= 1;

// Violated, however fair: two who read by turns never leave the room empty.
fair strong *;
live writes = always eventually write;
