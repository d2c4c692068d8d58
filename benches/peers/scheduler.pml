/* Milner's scheduler with N cells (spin -DN=…), as `families::scheduler` has it in CCS: a process per cell, and the
   token handed on by rendezvous. Spin's partial-order reduction is free to work. */

chan token[N] = [0] of { bit };

active [N] proctype Cell() {
    if
    :: _pid == 0 -> goto Start
    :: else
    fi;
Wait:
    token[_pid] ? 0;
Start:
    skip; /* a */
    if
    :: skip; /* b */ token[(_pid + 1) % N] ! 0
    :: token[(_pid + 1) % N] ! 0; skip /* b */
    fi;
    goto Wait
}

ltl again { [] <> Cell[0]@Start }
