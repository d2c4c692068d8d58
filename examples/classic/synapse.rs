// Synapse N+1, for one line of memory. The other caches listen to the bus; a dirty one gives up
// its line.
//
// Source: Archibald and Baer, Cache coherence protocols, TOCS 1986.
// Known: coherent for any number of caches (Delzanno, CAV 2000, by counting caches per state).
//
// Answer: all proved. A write invalidates all others, and a read ends a dirty copy.

component Cache {
    states invalid, valid, dirty;
    init invalid;
    invalid -read-> valid;
    guard flush: invalid, valid;
    dirty -flush-> invalid;
    valid, invalid -write-> dirty;
    * -kill-> invalid;
    valid, dirty -> invalid;
}

link cache(x) = <read(x) all flush + write(x) all kill>;

Bus() <- new x . <cache(x)> (Cache(x), Bus()) | new x . <cache(x)> (Cache(x));

error twodirty = #dirty >= 2;
error stale = #dirty >= 1 & #valid >= 1;
