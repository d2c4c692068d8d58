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
    [/(?:fair|weak|strong|always|eventually|possible|guard|all|some)(?=\s+[\p{L}_*#])/uy, "keyword"],
    [/(?:within|left|right|of|next|first|last|above|below|meets|in|sub)(?=\s+[\p{L}_])/uy, "keyword"],
    [words("deadlock forbidden true false"), "atom"],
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
};

/** Returns the nonempty token that starts at `at`. `state` tracks block comments across lines. */
export function token(
  language: string,
  line: string,
  at: number,
  state: { isInComment: boolean },
): { kind: Kind | null; end: number } {
  if (state.isInComment || (language !== "labs" && line.startsWith("/*", at))) {
    const close = line.indexOf("*/", state.isInComment ? at : at + 2);
    state.isInComment = close < 0;
    return { kind: "comment", end: close < 0 ? line.length : close + 2 };
  }
  for (const [pattern, kind] of RULES[language] ?? COMMON) {
    pattern.lastIndex = at;
    if (pattern.test(line)) return { kind, end: pattern.lastIndex };
  }
  return { kind: null, end: at + String.fromCodePoint(line.codePointAt(at)!).length };
}
