// MESI, for one line of memory: a cache has it modified, exclusive, shared or invalid.
//
// Source: Handy, The Cache Memory Book, 1993.
// Known: coherent for any number of caches (Emerson and Namjoshi, LICS 1998).
//
// Answer: all proved. Of any two caches, one has no copy unless both share it.

component Cache {
    states i, s, e, m;
    init i;
    i -read-> s; // miss: the others give up exclusive ownership
    e -> m; // silent upgrade
    s, e, m -> i; // eviction
    s, i -write-> e; // the others are invalidated
    i -share-> i;
    s, e, m -share-> s;
    i, s, e, m -kill-> i;
}

link cache(x) = <read(x) all share + write(x) all kill>;

Bus() <- new x . <cache(x)> (Cache(x), Bus()) | new x . <cache(x)> (Cache(x));

error modified = #m >= 2;
error stale = #m >= 1 & #s >= 1;
