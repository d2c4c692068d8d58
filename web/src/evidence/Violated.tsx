import type { Run } from "../api";
import { RunView, TraceButton } from "../run/RunView";
import { useStateOf } from "../util/hooks";
import { usePrinting } from "../util/printing";
import type { Source } from "./source";

/** A counterexample. */
export function Violated({ run, source: { name, simulate } }: { run: Run; source: Source }) {
  const [chosen, setPosition] = useStateOf<number | null>(run, null);
  // A printed page has no slider, so it shows the last state.
  const byDefault = usePrinting() ? run.trace.steps.length : 0;
  return (
    <>
      <RunView isChartFirst run={run} position={chosen ?? byDefault} onPosition={setPosition} />
      <div class="row controls">
        {simulate && <button onClick={() => simulate(run)}>Open in simulator</button>}
        <TraceButton run={run} name={name} />
      </div>
    </>
  );
}
