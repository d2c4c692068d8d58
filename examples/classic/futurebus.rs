// Futurebus+, one bus and one line, with pending requests: a read waits for those who must first
// write back.
//
// Source: IEEE 896.1-1991; Clarke and others, Verification of the Futurebus+ cache coherence
// protocol, CHDL 1993.
// Known: coherent for any number of caches (Delzanno, CAV 2000, by counting caches per state).
//
// Answer: coherent, by pairs. This model evicts nothing, so one cache alone stops once it has
// written.

component Cache {
    // pe, pew: exm asked to share, to give up; psu: shu or exu asked to share
    states inv, shu, exu, exm, pr, pw, pe, psu, pew;
    init inv;
    inv -read-> pr;
    guard asked: inv, pr, pe, psu, pew;
    exm -asked-> pe;
    shu, exu -asked-> psu; // nobody pw
    pe -give-> shu;
    pr -got-> shu;
    guard got: inv, shu, exu, exm, pw, pe, psu, pew;
    psu -share-> shu;
    pr, psu -got2-> shu;
    guard got2: inv, shu, exu, exm, pw, pe, pew;
    pr -both-> shu;
    pr -too-> shu;
    pr -alike-> shu;
    guard alike: inv, shu, exu, exm, pw, pew;
    pr -own-> exu;
    guard nobody: inv, shu, exu, exm, pw, pew;
    inv -write-> pw;
    exm -kill-> pew;
    inv, shu, exu, pr, pe, psu, pew -kill-> inv; // nobody pw
    pew -yield-> inv;
    pw -won-> exm;
    guard won: inv, shu, exu, exm, pr, pe, psu, pew;
    pw -take-> exm;
    pw -noew-> exm;
    guard noew: inv, shu, exu, exm, pr, pe, psu;
    exu -> exm;
    shu -upgrade-> exm;
    shu -invalidate-> inv;
    guard invalidate: inv, exu, exm, pr, pw, pe, psu, pew;
}

link cache(x) =
    <read(x) all asked + give(x) all got + share(x) all got2 + both(x) some too all alike
      + own(x) all nobody + write(x) all kill + yield(x) all won + take(x) all noew
      + upgrade(x) all invalidate>;

Bus() <- new x . <cache(x)> (Cache(x), Bus()) | new x . <cache(x)> (Cache(x));

error shuexm = #shu >= 1 & #exm >= 1;
error shuexu = #shu >= 1 & #exu >= 1;
error exuexu = #exu >= 2;
error exuexm = #exu >= 1 & #exm >= 1;
error exmexm = #exm >= 2;
error writers = #pw >= 2;
