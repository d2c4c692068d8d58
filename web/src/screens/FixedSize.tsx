/** Checks the instances of one size, for a property that is unknown for all sizes. */
import { useState } from "preact/hooks";
import type { ModelText, Outcome } from "../api";
import type { Source } from "../evidence/source";
import { Violated } from "../evidence/Violated";
import { useResults } from "../live/useResults";
import { Badge } from "../parts/Badge";
import { Failure, Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";

interface Props {
  model: ModelText;
  unknown: Outcome;
  source: Source;
}

export function FixedSize({ model, unknown, source }: Props) {
  const explored = Number(unknown.result.details.find(({ key }) => key === "explored-up-to")?.value ?? 0);
  const [chosen, setChosen] = useState<number>();
  const [checked, setChecked] = useState<number>();
  const size = chosen ?? source.sizes.find((size) => size > explored) ?? source.sizes.at(-1)!;
  return (
    <div class="fixed-size stack">
      <div class="row">
        <button onClick={() => setChecked(checked === size ? undefined : size)}>
          {checked === size ? "Dismiss" : "Check a fixed size"}
        </button>
        <label>
          Components{" "}
          <select value={size} onChange={(event) => setChosen(Number(event.currentTarget.value))}>
            {source.sizes.map((size) => (
              <option value={size}>{size}</option>
            ))}
          </select>
        </label>
      </div>
      {checked && <Checked key={checked} model={model} unknown={unknown} source={source} size={checked} />}
    </div>
  );
}

/** The result for one size. Unmounting it stops the check. */
function Checked({ model, unknown, source, size }: Props & { size: number }) {
  const { property } = unknown.result;
  const { rows, error } = useResults(model, { evidence: true, property, size });
  const { outcome, evidence, progress } = rows.find((row) => row.listed.property === property) ?? {};
  if (error) return <Failure error={error} />;
  if (!outcome) return <Waiting text={progress ?? "Checking"} />;
  return (
    <>
      <p role="status">
        <Badge verdict={outcome.result.verdict} /> <Prose text={outcome.summary} />
      </p>
      {evidence?.run && <Violated run={evidence.run} source={source} />}
    </>
  );
}
