/** Checks the instances of one size, for a property that is unknown for all sizes. */
import { useState } from "preact/hooks";
import type { ModelText, Outcome } from "../api";
import type { Source } from "../evidence/source";
import { Violated } from "../evidence/Violated";
import { type Sizes, useResults } from "../live/useResults";
import { Badge } from "../parts/Badge";
import { Failure, Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";

/** The number of choices above the present count of a type. */
const FURTHER_COUNTS = 8;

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
          <Choice
            label="Components"
            value={sizes.size}
            among={source.sizes}
            choose={(size) => setChosen({ size })}
          />
        )}
        {Object.entries(sizes.counts ?? {}).map(([type, count]) => (
          <Choice
            label={type}
            value={count}
            among={[...Array(count + FURTHER_COUNTS + 1).keys()]}
            choose={(count) => setChosen({ counts: { ...sizes.counts, [type]: count } })}
          />
        ))}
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
  const counts = detail("next-sizes") as Sizes["counts"];
  if (counts) return { counts };

  const explored = Number(detail("explored-up-to") ?? 0);
  return { size: source.sizes.find((size) => size > explored) ?? source.sizes.at(-1)! };
}

interface ChoiceProps {
  label: string;
  value: number;
  among: number[];
  choose(value: number): void;
}

function Choice({ label, value, among, choose }: ChoiceProps) {
  return (
    <label>
      {label}{" "}
      <select value={value} onChange={(event) => choose(Number(event.currentTarget.value))}>
        {among.map((number) => (
          <option value={number}>{number}</option>
        ))}
      </select>
    </label>
  );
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
