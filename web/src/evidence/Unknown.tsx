import type { Evidence } from "../api";
import { Prose } from "../parts/Prose";
import { Table } from "../parts/Table";
import { Figure, Figures } from "../picture/Figure";

/** What could not be excluded, beside what can be reached, and what to try. */
export function Unknown({ candidate, pictures, advice }: Extract<Evidence, { verdict: "unknown" }>) {
  return (
    <>
      {candidate && (
        <div class="pair">
          <div class="stack">
            <h3>Could not be excluded</h3>
            <Figure picture={candidate.picture} />
          </div>
          {candidate.nearest && (
            <div class="stack">
              <h3>The nearest that can be reached</h3>
              <Figure picture={candidate.nearest} />
            </div>
          )}
        </div>
      )}
      {candidate && candidate.differences.length > 0 && (
        <Table label="Differences" columns={["Component", "Candidate", "Reachable"]}>
          {candidate.differences.map((row) => (
            <tr>
              <th scope="row">{row.component}</th>
              <td>{row.candidate}</td>
              <td>{row.reachable}</td>
            </tr>
          ))}
        </Table>
      )}
      <Figures pictures={pictures} />
      {advice.length > 0 && (
        <>
          <h3>What to try next</h3>
          <ul class="advice">
            {advice.map(({ text, command }) => (
              <li>
                <Prose text={text} />
                {command && <pre>{command}</pre>}
              </li>
            ))}
          </ul>
        </>
      )}
    </>
  );
}
