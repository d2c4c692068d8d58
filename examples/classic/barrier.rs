// A barrier: all workers meet before any of them goes on, in one step of all of them.
//
// Source: Valiant, A bridging model for parallel computation, CACM 1990.
// Known: no worker is ever a phase ahead of another; that is what a barrier is for.
//
// Answer: all proved. Phases change only for all at once.

component Worker {
    states one, done1, two, done2;
    init one;
    one -> done1;
    done1 -meet1-> two;
    two -> done2;
    done2 -meet2-> one;
}

Team() <- <all meet1 + all meet2> (Workers());
Workers() <- new x . (Worker(x), Workers()) | new x . (Worker(x));

error apart = #one + #done1 >= 1 & #two + #done2 >= 1;
