/** A model in each language, with one proved and one violated property. */
export const MODELS = [
  {
    language: "rewriting",
    path: "philosophers/alt-philo-sym.rws",
    proved: "forbidden",
    violated: "deadlock",
  },
  { language: "ccs", path: "ccs/flags-only.ccs", proved: "mutual_exclusion", violated: "somebody" },
  { language: "chor", path: "chor/meeting.chor", proved: "meets", violated: "both_first" },
  { language: "labs", path: "labs/heaters.labs", proved: "Any", violated: "Load" },
  { language: "rcheck", path: "rcheck/lock.rcp", proved: "SPEC 1", violated: "SPEC 2" },
];

/** `Few` is proved with one agent and violated with two. */
export const WITH_PARAMETER = `
system { extern = _n  environment = sum: 0  spawn = Adder: _n }
agent Adder { interface = x: 0  Behavior = sum <-- sum + 1 }
check { Few = always sum < 2 }
`;

/** A model with too many states to explore, and 12^4 sums to evaluate in each state. */
export const ENDLESS = `
system { environment = sum: 0  spawn = Mixer: 12 }
agent Mixer {
  interface = x: 0
  Behavior = { x <- (x * 3 + sum + id + 1) % 101; sum <-- (sum + x) % 97 }; Behavior
}
check { Meet = always forall Mixer a, forall Mixer b, forall Mixer c, forall Mixer d,
  x of a + x of b + x of c + x of d != 1000 }
`;
