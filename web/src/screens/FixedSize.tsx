/** Checks the instances of one size and with fixed bounds, for a property that is unknown for all sizes. */
import { useState } from "preact/hooks";
import type { ModelText, Outcome } from "../api";
import type { Source } from "../evidence/source";
import { Violated } from "../evidence/Violated";
import { type Sizes, useResults } from "../live/useResults";
import { Badge } from "../parts/Badge";
import { BoundControls, boundsOf } from "../parts/bounds";
import { around, NumberChoice } from "../parts/controls";
import { Failure, Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";

interface Props {
  model: ModelText;
  unknown: Outcome;
  source: Source;
}

export function FixedSize({ model, unknown, source }: Props) {
  const [chosen, setChosen] = useState<Sizes>();
  const [checked, setChecked] = useState<Sizes>();
  const sizes = chosen ?? suggested(unknown, source);
  const isShown = JSON.stringify(checked) === JSON.stringify(sizes);
  return (
    <div class="fixed-size stack">
      <div class="row">
        <button onClick={() => setChecked(isShown ? undefined : sizes)}>
          {isShown ? "Dismiss" : "Check a fixed size"}
        </button>
        {sizes.size !== undefined && (
          <NumberChoice
            label="Components"
            value={sizes.size}
            among={source.sizes}
            choose={(size) => setChosen({ ...sizes, size })}
          />
        )}
        {Object.entries(sizes.counts ?? {}).map(([type, count]) => (
          <NumberChoice
            label={type}
            value={count}
            among={around(count)}
            choose={(count) => setChosen({ ...sizes, counts: { ...sizes.counts, [type]: count } })}
          />
        ))}
        <BoundControls
          types={unknown.result.scope.bounds ?? []}
          chosen={sizes.bounds}
          onBounds={(bounds) => setChosen({ ...sizes, bounds })}
        />
      </div>
      {checked && (
        <Checked
          key={JSON.stringify(checked)}
          model={model}
          unknown={unknown}
          source={source}
          sizes={checked}
        />
      )}
    </div>
  );
}

/** The first instances that the search has not covered: by type if the types are independent. */
function suggested(unknown: Outcome, source: Source): Sizes {
  const detail = (wanted: string) => unknown.result.details.find(({ key }) => key === wanted)?.value;
  const bounds = boundsOf(unknown.result.scope.bounds ?? [], detail("next-bounds") as Sizes["bounds"]);

  const counts = detail("next-sizes") as Sizes["counts"];
  if (counts) return Object.keys(counts).length > 0 ? { counts, bounds } : { bounds };

  const explored = Number(detail("explored-up-to") ?? 0);
  return { size: source.sizes.find((size) => size > explored) ?? source.sizes.at(-1)!, bounds };
}

/** The result for one size. Unmounting it stops the check. */
function Checked({ model, unknown, source, sizes }: Props & { sizes: Sizes }) {
  const { property } = unknown.result;
  const { rows, error } = useResults(model, { evidence: true, property, ...sizes });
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
