import type { CrosscheckAnswer } from "../api";
import { Badge } from "./Badge";
import { Table } from "./Table";

/** "Proved" is kept for the verdict: a cell may speak of one size only. */
const WORDS = { proved: "holds", violated: "violated", unknown: "unknown" };

/** Each verdict beside what other ways to decide it have found. */
export function CrosscheckTable({ answer: { columns, rows } }: { answer: CrosscheckAnswer }) {
  const disputed = rows.filter((row) => !row.agrees).map((row) => row.name);
  return (
    <>
      <p class={disputed.length ? "notice failure" : "notice"} role="status">
        {disputed.length
          ? `The answers disagree on ${disputed.join(", ")}. That is a bug of paramcheck: please report it.`
          : "No answer contradicts another."}
      </p>
      <Table label="Cross-check" columns={["Question", "Verdict", ...columns]}>
        {rows.map((row) => (
          <tr class={row.agrees ? "" : "changed"}>
            <th scope="row">{row.name}</th>
            <td>
              <Badge verdict={row.verdict} />
            </td>
            {row.cells.map(({ verdict, text }) => (
              <td>
                {verdict && <Badge verdict={verdict} text={WORDS[verdict]} />}
                {text !== (verdict && WORDS[verdict]) && <p class="faint small">{text}</p>}
              </td>
            ))}
          </tr>
        ))}
      </Table>
    </>
  );
}
