// Token ring
//
// Any number of nodes pass one token around a ring.
// Result: `two_tokens` and deadlock are unreachable, for all sizes.
// Source: Bozga and Iosif, FACS 2021, Figure 1a.

component Node {
    states idle, busy;
    init idle;
    busy -out-> idle; // sends the token on the port `out`
    idle -in-> busy; // receives the token on the port `in`
}

// An interaction: x sends and y receives, in one step.
link pass(x, y) = <out(x) in(y)>;

// A ring is a chain whose last node passes the token to the first.
Ring() <- new first, last . <pass(last, first)> (Chain(first, last));

// A chain is two nodes, one with the token, or a node followed by a chain.
Chain(x, z) <- <pass(x, z)> (Node(x), Node[busy](z));
Chain(x, z) <- new y . <pass(x, y)> (Node(x), Chain(y, z));

// Two or more nodes are busy. Deadlock is checked automatically.
error two_tokens = #busy >= 2;
