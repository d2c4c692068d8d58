// No two neighbors write. Nodes stand in a row, and one begins to write only if the nodes on
// both sides rest.
//
// Answer: no two neighbors write, and so one rests between any two that write. Two that write
// may meet all the same: the node between them asks both in one interaction.

component Node {
    states rests, writes;
    init rests;
    rests -begin-> writes;
    writes -> rests;
    guard quiet: rests;
}

Row() <- new x, r . <begin(x) quiet(r)> (Node(x), Rest(x, r));
Rest(l, x) <- new r . <quiet(l) begin(x) quiet(r)> (Node(x), Rest(x, r));
Rest(l, x) <- <quiet(l) begin(x)> (Node(x));

error adjacent = wsks { ex1 x, y: x in writes & y in writes & x next y in Node };
error wired = wsks { ex1 x, y: x in writes & y in writes & x.begin meets y.quiet };
error met = some writes meets some writes;
error unparted = !wsks { all1 x, y: x in writes & y in writes & x left y => ex1 z: z in rests
    & z right x & z left y };
