// Nobody is done above somebody who works. The tasks of a build form a tree, and each finishes
// only when the two below it are done.
//
// Answer: a task that is done has nothing left to do below it, at any depth, and the top one is
// done last. Tasks side by side finish in any order.

component Task {
    states works, done;
    init works;
    final done;
    works -finish-> done;
    guard ready: done;
}

Build() <- new x . (Tree(x));
Tree(x) <- new y, z . <finish(x) ready(y) ready(z)> (Task(x), Tree(y), Tree(z));
Tree(x) <- <finish(x)> (Task(x));

error early = some done above some works;
error top = #works >= 1 & wsks { ex1 x: x in done & all1 y: y = x | y below x };
error orphan = wsks { ex1 x, y: x in done & y in works & x above y & x meets y };
error unordered = some done right of some works;

// Proved: a lowest task that works can finish, and none starts again.
live built = works ~> done;
