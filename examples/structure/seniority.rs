// The first one leads. A candidate gives way if somebody before it is still in the race, and wins
// if all others have given way.
//
// Answer: only the first wins, since it never gives way. The last wins where it is alone.

component Node {
    states runs, lost, leader;
    init runs;
    final lost, leader;
    runs -win-> leader;
    runs -yield-> lost;
    guard out: lost;
    guard racing: runs;
}

link node(x) = <win(x) all out + yield(x) some racing left of x>;

Row() <- new x . <node(x)> (Node(x), Row()) | new x . <node(x)> (Node(x));

error usurper = wsks { ex1 x: x in leader & !(x first in Node) };
error junior = wsks { ex1 x: x in leader & x last in Node };
