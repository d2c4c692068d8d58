/** Checks the instances of one size and with fixed bounds, for a property that is unknown for all sizes. */
import { useState } from "preact/hooks";
import type { ModelText, Outcome } from "../api";
import type { Source } from "../evidence/source";
import { Violated } from "../evidence/Violated";
import { type Sizes, useResults } from "../live/useResults";
import { Badge } from "../parts/Badge";
import { Failure, Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";

/** The number of choices above the present count or bound of a type. */
const FURTHER_COUNTS = 8;
/** The bound to start from if the result suggests none. */
const DEFAULT_BOUND = 3;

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
            choose={(size) => setChosen({ ...sizes, size })}
          />
        )}
        {Object.entries(sizes.counts ?? {}).map(([type, count]) => (
          <Choice
            label={type}
            value={count}
            among={around(count)}
            choose={(count) => setChosen({ ...sizes, counts: { ...sizes.counts, [type]: count } })}
          />
        ))}
        {unknown.result.scope.bounds?.map(({ name, is_natural }) => (
          <Choice
            label={is_natural ? `${name} up to` : `Values of ${name}`}
            value={sizes.bounds![name]!}
            among={around(sizes.bounds![name]!).slice(is_natural ? 0 : 1)}
            choose={(bound) => setChosen({ ...sizes, bounds: { ...sizes.bounds, [name]: bound } })}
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

/** The numbers from 0 to somewhat above `present`. */
function around(present: number): number[] {
  return [...Array(present + FURTHER_COUNTS + 1).keys()];
}

/** The first instances that the search has not covered: by type if the types are independent. */
function suggested(unknown: Outcome, source: Source): Sizes {
  const detail = (wanted: string) => unknown.result.details.find(({ key }) => key === wanted)?.value;
  const defaults = unknown.result.scope.bounds?.map(({ name }) => [name, DEFAULT_BOUND]);
  const bounds = (detail("next-bounds") ?? (defaults && Object.fromEntries(defaults))) as Sizes["bounds"];

  const counts = detail("next-sizes") as Sizes["counts"];
  if (counts) return Object.keys(counts).length > 0 ? { counts, bounds } : { bounds };

  const explored = Number(detail("explored-up-to") ?? 0);
  return { size: source.sizes.find((size) => size > explored) ?? source.sizes.at(-1)!, bounds };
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
