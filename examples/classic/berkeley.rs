// The Berkeley protocol, for one line of memory. A write by a sharer leaves exclusive copies
// alone, for there is none then.
//
// Source: Katz, Eggers, Wood, Perkins and Sheldon, Implementing a cache consistency protocol, ISCA
// 1985.
// Known: coherent for any number of caches (Delzanno, CAV 2000, by counting caches per state).
//
// Answer: all proved. `exclusive2` needs pairs: it rests on the other two errors.

component Cache {
    states invalid, unowned, shared, exclusive;
    init invalid;
    invalid -read-> unowned;
    guard snoop: invalid, unowned, shared;
    exclusive -snoop-> shared;
    unowned, shared -hit-> exclusive;
    guard drop: exclusive, invalid;
    unowned, shared -drop-> invalid;
    invalid -miss-> exclusive;
    * -kill-> invalid;
    unowned, shared, exclusive -> invalid;
}

link cache(x) = <read(x) all snoop + hit(x) all drop + miss(x) all kill>;

Bus() <- new x . <cache(x)> (Cache(x), Bus()) | new x . <cache(x)> (Cache(x));

error exclusive2 = #exclusive >= 2;
error withshared = #exclusive >= 1 & #shared >= 1;
error withunowned = #exclusive >= 1 & #unowned >= 1;
