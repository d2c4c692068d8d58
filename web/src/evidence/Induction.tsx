/** A state that shows why there is no proof, as one table for each component type, and then its step. */
import type { Detail } from "../api";
import { Prose } from "../parts/Prose";
import { capitalized } from "../util/words";

interface Row {
  component: string | null;
  variables: { name: string; value: string; after: string | null; is_initial_element: boolean }[];
}

/** The value of the detail, as `docs/reference/json.md` describes it. */
interface Counterexample {
  summary: string;
  state: Row[];
  facts: { label: string; text: string }[];
  violated?: string[];
}

type Shown = Counterexample & { isReachable: boolean };

/** Returns the counterexamples to induction, and the reachable states that explain an open liveness property. */
export function statesOf(details: Detail[]): Shown[] {
  return details
    .filter(({ key }) => key === "counterexample-to-induction" || key === "reachable-state")
    .map(({ key, value }) => ({ ...(value as Counterexample), isReachable: key === "reachable-state" }));
}

const kindOf = (isReachable: boolean) => (isReachable ? "reachable state" : "counterexample to induction");

/** Describes a state in one line. Its summary alone would read as a violation. */
export function headline({ isReachable, summary }: Shown) {
  return `${kindOf(isReachable)}: ${summary}`;
}

/** Returns the lines that say which part of a liveness proof is missing. */
export function gapOf(details: Detail[]) {
  const lines = details.find(({ key }) => key === "ranking")?.text.split("\n") ?? [];
  const [gap, heading, ...lemmas] = lines.map((line) => line.trim());
  return [gap, heading && `${heading} ${lemmas.join("; ")}`].filter((line) => line !== undefined);
}

/** Returns the notes of an interim result. */
export function notesOf(details: Detail[]) {
  return details.filter(({ key }) => key === "note").map(({ text }) => text);
}

/** Shows the steps that are open for each invariant, if `details` has any. The lines of their table are indented. */
export function FailingSteps({ details }: { details: Detail[] }) {
  const [heading, ...lines] = details.find(({ key }) => key === "failing-steps")?.text.split("\n") ?? [];
  if (!heading) return null;
  const grid = lines.filter((line) => line.startsWith(" ")).map((line) => line.slice(2));
  const sentences = lines.filter((line) => !line.startsWith(" "));
  return (
    <div class="induction failing stack">
      <h3>Failing steps</h3>
      <p>
        <Prose text={capitalized(heading)} />.
      </p>
      {grid.length > 0 && <pre tabIndex={0}>{grid.join("\n")}</pre>}
      {sentences.map((line) => (
        <p>
          <Prose text={line} />.
        </p>
      ))}
    </div>
  );
}

/** Groups the rows that have the same variables. */
function tables(state: Row[]) {
  const groups = new Map<string, Row[]>();
  for (const row of state) {
    const names = row.variables.map(({ name }) => name).join();
    groups.set(names, [...(groups.get(names) ?? []), row]);
  }
  return [...groups.values()];
}

function Table({ rows }: { rows: Row[] }) {
  const isShown = (_: unknown, column: number) =>
    rows.some((row) => !row.variables[column]?.is_initial_element);
  if (rows[0]?.component === null && !rows[0].variables.some(isShown)) return null;
  return (
    <div class="table" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <td />
            {rows[0]?.variables.filter(isShown).map(({ name }) => (
              <th scope="col">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ component, variables }) => (
            <tr>
              <th scope="row">{component ?? "shared"}</th>
              {variables.filter(isShown).map(({ value, after }) => (
                <td>{after === null ? value : <mark>{`${value} → ${after}`}</mark>}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Induction({ summary, state, facts, violated, isReachable }: Shown) {
  const exceptions = violated ? ` except ${violated.map((name) => `\`${name}\``).join(", ")}` : "";
  return (
    <div class="induction stack">
      <h3>{capitalized(kindOf(isReachable))}</h3>
      <p>
        <Prose text={capitalized(summary)} />.
        {!isReachable && (
          <Prose text={` This state satisfies all invariants${exceptions}, but may be unreachable.`} />
        )}
        {state.some((row) => row.variables.some((cell) => cell.is_initial_element)) &&
          " Array elements that are not shown have their initial values."}
      </p>
      {tables(state).map((rows) => (
        <Table rows={rows} />
      ))}
      <ul>
        {facts.map(({ label, text }) => (
          <li>
            <b>{capitalized(label)}:</b> <Prose text={text} />
          </li>
        ))}
      </ul>
    </div>
  );
}
