/** Compares the verdicts and the source text of two versions of a model. */
import type { Example, ModelText } from "../api";
import { Difference } from "../editor/Difference";
import { useResults, type Results } from "../live/useResults";
import { Badge } from "../parts/Badge";
import { FileButton } from "../parts/controls";
import { Diagnostics } from "../parts/Diagnostics";
import { Failure, Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { Table } from "../parts/Table";
import { claim, count, finding } from "../util/words";

export interface Version {
  label: string;
  model: ModelText;
}

interface Props {
  model: ModelText;
  results: Results;
  models: Example[];
  before: Version;
  onBefore: (version: Version) => void;
}

export function Compare({ model, results, models, before, onBefore }: Props) {
  const earlier = useResults(before.model, { evidence: false });
  function choose(path: string) {
    const other = models.find((example) => example.path === path);
    if (other) onBefore({ label: path, model: other.model });
  }
  return (
    <>
      <p>
        The model in the editor is compared with <b>{before.label}</b>.
      </p>
      <div class="row controls">
        <button onClick={() => onBefore({ label: "the version you kept", model })}>Keep this version</button>
        <FileButton
          text="Compare with a file"
          onFile={(name, text) => onBefore({ label: name, model: { ...model, name, text } })}
        />
        <select
          aria-label="Compare with another model"
          value={models.find((example) => example.path === before.label)?.path ?? ""}
          onChange={(event) => choose(event.currentTarget.value)}
        >
          <option value="" disabled>
            Another model…
          </option>
          {models.map(({ path }) => (
            <option value={path}>{path}</option>
          ))}
        </select>
      </div>
      <Failure error={earlier.error} />
      {earlier.about?.title === null ? (
        <Diagnostics about={earlier.about} />
      ) : (
        <Changes other={before.label} sides={[earlier, results]} />
      )}
      {before.model.text === model.text ? (
        <p class="faint">The two versions are identical. Edit the model to see what changes.</p>
      ) : (
        <Difference before={before.model.text} now={model.text} />
      )}
    </>
  );
}

function Changes({ other, sides }: { other: string; sides: [Results, Results] }) {
  const names = new Set(sides.flatMap((side) => side.rows.map(({ listed }) => listed.property)));
  const rows = [...names].map((name) => {
    const [before, now] = [cellOf(sides[0], name), cellOf(sides[1], name)];
    const [was, is] = sides.map(
      (side) => side.rows.filter((row) => row.listed.property === name).map((row) => claim(row.listed))[0],
    );
    return {
      name,
      claims: was && is && was !== is ? [was, is] : null,
      cells: [before, now],
      isChanged: before && now && before.verdict !== now.verdict,
    };
  });
  const changed = count(rows.filter((row) => row.isChanged).length, "verdict");
  const isWhole = sides.every((side) => side.status === "done");
  return (
    <>
      {sides.some((side) => side.status === "checking") ? (
        <Waiting text="Comparing" />
      ) : (
        <p role="status">
          <b>
            {changed} changed{isWhole ? "." : " among those that were checked."}
          </b>
        </p>
      )}
      <Table label="Comparison" columns={["Property", `In ${other}`, "In the editor"]}>
        {rows.map(({ name, claims, cells, isChanged }) => (
          <tr class={isChanged ? "changed" : ""}>
            <th scope="row">
              {name}
              {isChanged && <p class="faint small">changed</p>}
              {claims && <p class="faint small">the property differs</p>}
            </th>
            {cells.map((cell, side) => (
              <td>
                {cell?.verdict && <Badge verdict={cell.verdict} />} {claims && <Prose text={claims[side]!} />}
                <p class="faint small">
                  <Prose text={cell?.summary ?? "no result yet"} />
                </p>
              </td>
            ))}
          </tr>
        ))}
      </Table>
    </>
  );
}

/** Returns one version's result for a property, or undefined while it is pending. */
function cellOf(side: Results, name: string) {
  const row = side.rows.find(({ listed }) => listed.property === name);
  if (!row) return side.status === "done" ? { verdict: null, summary: "no such property" } : undefined;
  if (row.isStale || !row.outcome) return undefined;
  return { verdict: row.outcome.result.verdict, summary: finding(row.listed, row.outcome.summary) };
}
