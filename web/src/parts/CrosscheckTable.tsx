import type { Crosscheck, Verdict } from "../api";
import { count, sentence } from "../util/words";
import { Badge } from "./Badge";
import { Prose } from "./Prose";
import { Table } from "./Table";

type Comparison = Crosscheck["comparisons"][number];

/** "Proved" is reserved for the verdict, because a cell covers only one size. */
const WORDS = { proved: "no violation", violated: "violated", unknown: "unknown" };

/** Each verdict next to the results of independent methods, with one column per engine. */
export function CrosscheckTable({ crosscheck }: { crosscheck: Crosscheck }) {
  const { sizes, comparisons } = crosscheck;
  const shown = [...sizes.entries()].filter(([, { instances }]) => instances !== "0");
  const emulations = comparisons[0]?.emulations.map(({ engine }) => engine) ?? [];
  const engines = shown.length > 0 ? ["explicit", ...emulations] : [];
  return (
    <>
      <Summary crosscheck={crosscheck} />
      <Table label="Cross-check" columns={["Property", ...engines]}>
        {comparisons.map((row) => (
          <>
            <tr class={row.agrees === false ? "changed" : "heading"}>
              <th scope="row" colSpan={1 + engines.length}>
                {row.property} <Badge verdict={row.verdict} />
                <p class="faint small">
                  <Prose text={outcome(row)} />
                </p>
              </th>
            </tr>
            {shown.map(([index, { size, states }]) => (
              <tr>
                <td class="faint small">
                  {count(size, "component")}
                  {states && (
                    <>
                      , <span class="phrase">{count(states, "state")}</span>
                    </>
                  )}
                </td>
                {[row, ...row.emulations].map(({ by_size }) => (
                  <Cell verdict={by_size[index]} />
                ))}
              </tr>
            ))}
          </>
        ))}
      </Table>
      {remarks(crosscheck).map((text) => (
        <p class="faint small">
          <Prose text={text} />
        </p>
      ))}
    </>
  );
}

function Summary({
  crosscheck: { comparisons, lowering, validation, incomplete },
}: {
  crosscheck: Crosscheck;
}) {
  const disputed = comparisons.filter((row) => row.agrees === false).map((row) => row.property);
  if (lowering?.agrees === false || validation?.agrees === false) disputed.push("a translation");
  const isCompared = comparisons.some((row) => row.agrees);
  const calm = isCompared ? "No result contradicts another." : "No verdict could be compared.";
  return (
    <p class={disputed.length ? "notice failure" : "notice"} role="status">
      {disputed.length
        ? `The results disagree on ${disputed.join(", ")}. This is a bug in paramcheck: please report it.`
        : calm}
      {incomplete && ` ${sentence(incomplete.text)}`}
    </p>
  );
}

function Cell({ verdict }: { verdict: Verdict | null | undefined }) {
  return <td>{verdict && <Badge verdict={verdict} text={WORDS[verdict]} />}</td>;
}

/** The outcome for a property, with the reason of each engine that gave up. */
function outcome({ verdict, text, emulations }: Comparison) {
  const gaps = emulations.flatMap(({ engine, unknown }) => (unknown ? [`${engine}: ${unknown.text}`] : []));
  return sentence([text.replace(`${verdict}, and `, ""), ...gaps].join("; "));
}

/** Sentences on what never fired, and on the validations. */
function remarks({ never_fired, lowering, validation }: Crosscheck) {
  const texts = never_fired.length > 0 ? [`Never fired: \`${never_fired.join("`, `")}\`.`] : [];
  for (const found of [lowering, validation]) {
    if (found?.agrees === false) texts.push(`Mismatch: ${found.text}.`);
    else if (found) texts.push(`${found.agrees ? "Validated" : "Untested"}: ${found.text}.`);
  }
  return texts;
}
