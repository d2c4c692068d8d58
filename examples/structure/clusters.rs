// One leader in each cluster. Every cluster has a lock of its own, and who holds it leads.
//
// Answer: no cluster has two leaders, since its lock is free or held by one. Two clusters have
// one each.

component Lock {
    states free, held;
    init free;
    free -take-> held;
    held -give-> free;
}

component Node {
    states idle, leader;
    init idle;
    idle -rise-> leader;
    leader -fall-> idle;
}

link member(x, l) = <rise(x) take(l) + fall(x) give(l)>;

Plant() <- (Cluster(), Plant()) | (Cluster());
Cluster() <- new l . (Lock(l), Members(l));
Members(l) <- new x . <member(x, l)> (Node(x), Members(l)) | new x . <member(x, l)> (Node(x));

error rivals = some leader within Cluster some leader;
error shared = some leader meets some Lock meets some leader;
error unlocked = wsks { ex1 x, l: x in leader & l in Cluster & l in free & x within Cluster l };
error two = #leader >= 2;
