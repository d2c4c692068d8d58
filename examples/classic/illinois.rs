// The Illinois protocol, for one line of memory. Whoever reads asks whether anybody has a copy,
// and gets it exclusively if not.
//
// Source: Papamarcos and Patel, A low-overhead coherence solution for multiprocessors with private
// cache memories, ISCA 1984.
// Known: coherent for any number of caches (Delzanno, CAV 2000, by counting caches per state).
//
// Answer: all proved. `stale` needs pairs: it holds only because no two copies are dirty.

component Cache {
    states invalid, shared, exclusive, dirty;
    init invalid;
    invalid -alone-> exclusive;
    guard absent: invalid;
    invalid -read-> shared;
    dirty -supply-> shared;
    shared, exclusive -answer-> shared;
    guard rest: invalid, shared, dirty;
    exclusive -rest-> shared;
    exclusive -> dirty;
    shared, invalid -write-> dirty;
    * -kill-> invalid;
    shared, exclusive, dirty -> invalid;
}

link cache(x) =
    <alone(x) all absent + read(x) some supply + read(x) some answer all rest + write(x) all kill>;

Bus() <- new x . <cache(x)> (Cache(x), Bus()) | new x . <cache(x)> (Cache(x));

error twodirty = #dirty >= 2;
error stale = #dirty >= 1 & #shared >= 1;
error exclusive2 = #exclusive >= 2;
