// A GLOBAL GUARD: a step that looks at all others. A train asks for the bridge, gives way if one on
// its left asks too, and crosses when all others are away.
//
// Answer: two trains are never on the bridge, and nothing gets stuck.

component Train {
    states away, asking, crossing;
    init away;
    away -> asking;
    asking -yield-> away;
    asking -cross-> crossing;
    crossing -> away;
    guard absent: away;
    guard asks: asking;
}

link train(x) = <cross(x) all absent + yield(x) some asks left of x>;

Trains() <- new x . <train(x)> (Train(x), Trains()) | new x . <train(x)> (Train(x));

error crash = #crossing >= 2;
