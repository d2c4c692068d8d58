// One printer for any number of clients. Nobody has to ask for it; whoever does should get it.
//
//   Office: the system.    Clients(p): clients of the printer p.
//
// Answer: served holds under strong fairness, as the printer is free again and again but not all
// the time. That it is (released) needs no fairness: while one prints, the others can only ask,
// each once. used is violated with one client, who never asks.

component Client {
    states idle, waits, prints;
    init idle;
    idle -ask-> waits;
    waits -start-> prints;
    prints -finish-> idle;
}

component Printer {
    states free, busy;
    init free;
    free -lock-> busy;
    busy -unlock-> free;
}

link use(c, p) = <ask(c) + start(c) lock(p) + finish(c) unlock(p)>;

Office() <- new p . (Printer(p), Clients(p));
Clients(p) <- new c . <use(c, p)> (Client(c)) | new c . <use(c, p)> (Client(c), Clients(p));

unfair ask;
fair strong start;
live served = waits ~> prints;
live released = busy ~> free;
live used = eventually some prints;
