import type { Run } from "../api";
import { RunView, TraceButton } from "../run/RunView";
import { useStateOf } from "../util/hooks";
import { usePrinting } from "../util/printing";
import type { Source } from "./source";

/** The run that shows the error. */
export function Violated({ run, source: { name, simulate } }: { run: Run; source: Source }) {
  const [chosen, setPosition] = useStateOf<number | null>(run, null);
  // Paper has no slider, and the end tells most.
  const byDefault = usePrinting() ? run.frames.length : 0;
  return (
    <>
      <RunView run={run} position={chosen ?? byDefault} onPosition={setPosition} />
      <div class="row controls">
        {simulate && run.choices && <button onClick={() => simulate(run)}>Open in simulator</button>}
        <TraceButton run={run} name={name} />
      </div>
    </>
  );
}
