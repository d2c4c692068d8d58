/** Syntax highlighting for the editor and for reports. The keywords match those in `editors/vscode`. */

export type Kind = "comment" | "keyword" | "atom" | "number" | "typeName" | "labelName" | "operator";
type Rule = [RegExp, Kind | null];

const words = (list: string) =>
  new RegExp(`(?:${list.trim().split(/\s+/).join("|")})(?![\\p{L}\\p{N}_])`, "uy");

const SLASHES: Rule = [/\/\/.*/y, "comment"];

const COMMON: Rule[] = [
  [/\s+/y, null],
  [/\d+/y, "number"],
  [/\p{Lu}[\p{L}\p{N}_]*/uy, "typeName"],
  [/[\p{L}_][\p{L}\p{N}_]*/uy, null],
  [/[-+*/\\<>=|&!?^~%$@⟵←⟨⟩]/y, "operator"],
];

const PROCESS: Rule[] = [
  SLASHES,
  [words("system check always eventually ltl did can"), "keyword"],
  [words("deadlock terminated tau τ"), "atom"],
  [/['@][\p{L}\p{N}_]+/uy, "labelName"],
  ...COMMON,
];

/** The rules by language name. Other languages get the common rules. */
const RULES: Record<string, Rule[]> = {
  rewriting: [
    SLASHES,
    [
      words(`component states init final link error critical system live unfair new forbid ν 𝜈 terminates
        wsks ex1 ex2 all1 all2 notin`),
      "keyword",
    ],
    // These are also common identifiers, so they count as keywords only before another word.
    [/(?:eventually|possible)(?=\s+[!(])/y, "keyword"],
    [/(?:fair|weak|strong|each|always|eventually|possible|guard|all|some)(?=\s+[\p{L}_*#])/uy, "keyword"],
    [/(?:within|left|right|of|next|first|last|above|below|meets|in|sub)(?=\s+[\p{L}_])/uy, "keyword"],
    [
      /(?:const|param|type|var|def|action|invariant|lemma|with|forall|exists|for|let|other)(?=\s+[\p{L}_])/uy,
      "keyword",
    ],
    [/(?:many|by|(?<=system\s+)(?:line|ring|star|tree))(?=\s+[\p{L}_])|ordered(?=\s*;)/uy, "keyword"],
    [/(?<=[\p{L}\p{N}_')\]}]\s+)is(?=\s+(?!in\b)[\p{L}_])/uy, "keyword"],
    [/(?:when|assume|assert|if|then|else)(?=\s+[\p{L}\p{N}_(!#{]|\s*$)/uy, "keyword"],
    [/(?:count|sum)(?=\([\p{L}\p{N}_',\s]+\sin\b)/uy, "keyword"],
    [words("bool int nat se[tq]\\s+of"), "typeName"],
    [words("deadlock forbidden true false none self (?<==\\s*)any"), "atom"],
    [/:=|\.\./y, "operator"],
    [/-[\p{L}\p{N}_']+->|#[\p{L}\p{N}_'.]+/uy, "labelName"],
    ...COMMON,
  ],
  ccs: PROCESS,
  chor: PROCESS,
  labs: [
    [/#.*/y, "comment"],
    [
      words(`system stigmergy agent assume check extern environment spawn link interface stigmergies
        Behavior Behaviour always finally eventually fairly fairly_inf ltl between from until thereIs
        precedes and or if then else of forall exists count pick where abs min max`),
      "keyword",
    ],
    [words("true false undef id Skip Nil"), "atom"],
    [/_[a-z]\w*/y, "labelName"],
    ...COMMON,
  ],
  rcheck: [
    SLASHES,
    [
      words(`message-structure property-variables communication-variables receive-guard channels enum
        guard agent local init relabel repeat system SPEC LTL LTOL LTLSPEC rep GET SUPPLY forall exists
        X F G U R W`),
      "keyword",
    ],
    [words("bool int location channel"), "typeName"],
    [
      words("true false TRUE FALSE chan myself any sender getter supplier producer initiator p2p PROGRESS"),
      "atom",
    ],
    [/@\w+|\w+(?=\s*:\s*[{<])/y, "labelName"],
    ...COMMON,
  ],
  cubicle: [
    [
      words(`type const var array init invariant unsafe transition predicate number_procs
        requires case forall exists forall_other exists_other let in if then else not`),
      "keyword",
    ],
    [words("proc bool int real"), "typeName"],
    [words("True False true false"), "atom"],
    [/:=/y, "operator"],
    ...COMMON,
  ],
};

/** Returns the nonempty token that starts at `at`. `state` tracks block comments across lines. */
export function token(
  language: string,
  line: string,
  at: number,
  state: { openComments: number },
): { kind: Kind | null; end: number } {
  const nests = language === "cubicle";
  const [open, close] = nests ? ["(*", "*)"] : ["/*", "*/"];
  if (state.openComments > 0 || (language !== "labs" && line.startsWith(open, at))) {
    let end = at;
    do {
      const opens = line.startsWith(open, end) && (nests || state.openComments === 0);
      const change = opens ? 1 : line.startsWith(close, end) ? -1 : 0;
      state.openComments += change;
      end += change === 0 ? 1 : 2;
    } while (state.openComments > 0 && end < line.length);
    return { kind: "comment", end };
  }
  for (const [pattern, kind] of RULES[language] ?? COMMON) {
    pattern.lastIndex = at;
    if (pattern.test(line)) return { kind, end: pattern.lastIndex };
  }
  return { kind: null, end: at + String.fromCodePoint(line.codePointAt(at)!).length };
}
