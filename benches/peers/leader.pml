/* leader.labs with N nodes (spin -DN=…), by the papers' rules: one indivisible step for each step of LAbS, and
   ranks without gaps for the ages of copies. */

byte leader[N] = N, rank[N];
bit confirm[N], propagate[N];
byte agreed; /* the number of nodes whose leader is 0 */
hidden byte i, own, newest, shared;

inline follow(node, value) {
    agreed = agreed + (value == 0) - (leader[node] == 0);
    leader[node] = value
}

inline act() {
    own = rank[me]; newest = 0; shared = 0;
    for (i : 0 .. N - 1) {
        newest = (rank[i] > newest -> rank[i] : newest);
        shared = shared || (i != me && rank[i] == own)
    }
    for (i : 0 .. N - 1) { rank[i] = rank[i] - (!shared && rank[i] > own) }
    rank[me] = newest + shared;
    follow(me, me);
    confirm[me] = 1; propagate[me] = 1
}

/* Every node receives the message, so afterwards no copy is older than the sender's. */
inline send(asks) {
    own = rank[me];
    for (i : 0 .. N - 1) {
        if
        :: rank[i] < own -> follow(i, leader[me]); rank[i] = 0; confirm[i] = 0; propagate[i] = 1
        :: else -> rank[i] = rank[i] - own; propagate[i] = propagate[i] || (asks && i != me)
        fi
    }
}

proctype Node(byte me) {
end:
    do
    :: d_step { !confirm[me] && !propagate[me] && leader[me] > me -> act() }
    :: d_step { confirm[me] -> send(1); confirm[me] = 0 }
    :: d_step { propagate[me] -> send(0); propagate[me] = 0 }
    od
}

init {
    byte node;
    atomic { for (node : 0 .. N - 1) { rank[node] = node; run Node(node) } }
}

ltl stable { <> [] (agreed == N) }
