// Does every philosopher eat? One of them, z, takes the right fork first, all others the left one.
//
//    fork l   p   fork m   ...   fork r      and z closes the table between r and l
//
//   Table: the system.    Chain(l, r): the piece of it from fork l to fork r.
//
// Answer: yes, again and again, under strong fairness. Nobody waits in a circle, so every fork is
// free again and again. Weak fairness is too little: a quick neighbor may take it each time.

component Phil {
    states think, one, eat;
    init think;
    think -first-> one;
    one -second-> eat;
    eat -drop-> think;
}

component Fork {
    states free, used;
    init free;
    free -take-> used;
    used -leave-> free;
}

link seat(a, p, b) = <first(p) take(a) + second(p) take(b) + drop(p) leave(a) leave(b)>;

Table() <- new l, r, z . <seat(l, z, r)> (Phil(z), Chain(l, r));

Chain(l, r) <-
    new p . <seat(l, p, r)> (Fork(l), Phil(p), Fork(r))
  | new p, m . <seat(l, p, m)> (Fork(l), Phil(p), Chain(m, r));

fair strong first, second;
fair weak drop;
live eats = always eventually Phil.eat;
