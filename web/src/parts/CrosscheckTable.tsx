import type { Crosscheck } from "../api";
import { count, sentence } from "../util/words";
import { Badge } from "./Badge";
import { Prose } from "./Prose";
import { Table } from "./Table";

/** "Proved" is reserved for the verdict, because a cell covers only one size. */
const WORDS = { proved: "no violation", violated: "violated", unknown: "unknown" };

/** Each verdict next to the results of an independent method. */
export function CrosscheckTable({
  crosscheck: { sizes, comparisons, incomplete },
}: {
  crosscheck: Crosscheck;
}) {
  const disputed = comparisons.filter((row) => !row.agrees).map((row) => row.property);
  const shown = [...sizes.entries()].filter(([, { instances }]) => instances !== "0");
  const columns = shown.map(
    ([, { size, states }]) => count(size, "component") + (states ? `, ${count(states, "state")}` : ""),
  );
  return (
    <>
      <p class={disputed.length ? "notice failure" : "notice"} role="status">
        {disputed.length
          ? `The results disagree on ${disputed.join(", ")}. This is a bug in paramcheck: please report it.`
          : "No result contradicts another."}
        {incomplete && ` ${sentence(incomplete.text)}`}
      </p>
      <Table label="Cross-check" columns={["Property", "Verdict", ...columns, "Outcome"]}>
        {comparisons.map((row) => (
          <tr class={row.agrees ? "" : "changed"}>
            <th scope="row">{row.property}</th>
            <td>
              <Badge verdict={row.verdict} />
            </td>
            {shown.map(([index]) => {
              const verdict = row.by_size[index];
              return <td>{verdict && <Badge verdict={verdict} text={WORDS[verdict]} />}</td>;
            })}
            <td class="faint small">
              <Prose text={row.text} />
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}
