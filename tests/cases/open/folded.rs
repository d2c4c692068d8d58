// As `pipe.rs`, folded: its cells are written on the left and on the right in turn. So "left of" no longer tells which of two
// cells is ahead, so clauses need `above`. Cells that remember the mark need only traps and mutexes.
component Prod { states on, off; init on; final off; on -put-> on; on -eof-> off; }
component Cell { states empty, item, eof; init empty; final empty, eof; empty -putitem-> item; empty -puteof-> eof; item -getitem-> empty; eof -geteof-> empty; }
component Cons { states want, got, done; init want; final done; want -eatitem-> got; got -> want; want -eateof-> done; }
Main() <- new p, c . <put(p) putitem(c) + eof(p) puteof(c)> (Prod(p), Buf(c));
Buf(c) <- new d, e . <getitem(c) putitem(d) + geteof(c) puteof(d) + getitem(d) putitem(e) + geteof(d) puteof(e)> (Cell(c), Buf(e), Cell(d));
Buf(c) <- new k . <getitem(c) eatitem(k) + geteof(c) eateof(k)> (Cell(c), Cons(k));
error late = #done >= 1 & #item >= 1;
