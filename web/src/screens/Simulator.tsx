/** The simulator: choose steps in the picture or from a list, undo, take random steps, or load a trace. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ModelText, StepResponse, Trace } from "../api";
import { call } from "../live/client";
import { type Bound, BoundControls, type Bounds, boundsOf } from "../parts/bounds";
import { Button, FileButton, SizeControl } from "../parts/controls";
import { CountControls } from "../parts/counts";
import { Failure, Loaded } from "../parts/Loaded";
import { RunView, TraceButton } from "../run/RunView";
import { StepText } from "../run/StepList";
import { useLoad, useStateOf } from "../util/hooks";
import { formatSettings } from "../util/settings";
import { stem } from "../util/words";
import { shortened, useSimulation, type Simulation } from "./useSimulation";

const RANDOM_STEPS = 10;

type Move = StepResponse["enabled"][number];

interface TraceFile {
  name: string;
  text: string;
}

/** The part of the output of `--json` that has traces. */
interface Report {
  results: ({ trace?: Trace | null } | null)[];
}

/** Parses a trace, or takes the first one from the output of `--json`. The server checks its contents. */
function traceOf({ name, text }: TraceFile): Trace {
  const notATrace = (reason: string) => new Error(`\`${name}\` is not a trace: ${reason}.`);
  let document: Trace | Report | null;
  try {
    document = JSON.parse(text);
  } catch {
    throw notATrace("it is not JSON");
  }
  if (document === null) throw notATrace("it is empty");
  if (typeof document !== "object") return document;
  if ("states" in document) throw notATrace("it is in ITF, which only `paramcheck replay` reads");
  if (!("results" in document)) return document;

  const results = Array.isArray(document.results) ? document.results : [];
  const trace = results.find((result) => result?.trace)?.trace;
  if (!trace) throw notATrace("none of its results has a counterexample");
  return trace;
}

export function Simulator({
  model,
  sizes,
  defaultBounds,
  simulation,
  onSimulation,
}: {
  model: ModelText;
  sizes: number[];
  defaultBounds: Bound[];
  simulation: Simulation;
  onSimulation: (simulation: Simulation) => void;
}) {
  const { whole, here, position, setPosition } = useSimulation(model, simulation);
  const [pointed, setPointed] = useStateOf<Move | null>(here.value, null);
  const [matching, setMatching] = useStateOf<Move[] | null>(here.value, null);
  const [file, setFile] = useStateOf<TraceFile | null>(simulation, null);
  const opening = useLoad(file ? (signal) => open(file, signal) : null, [file]);
  const response = whole.value;
  const run = response?.run;
  const isReady = response !== undefined && !here.isPending;
  const enabled = (isReady && here.value?.enabled) || [];
  const instance = run?.trace.instance ? { tree: run.trace.instance } : simulation.instance;
  const types = response?.bounds ?? defaultBounds;
  const bounds = boundsOf(types, simulation.instance?.bounds);

  /** Restarts with the same components. */
  function setBounds(bounds: Bounds) {
    const components = simulation.trace ? instance : simulation.instance;
    onSimulation({ instance: { ...components, bounds } });
  }

  /** Goes back to a position, and continues with further choices or random steps. */
  function continueFrom(from: number, more: number[] = [], steps = 0) {
    if (!isReady) return;
    const prefix = shortened(simulation, response, from);
    const random = { steps, seed: Math.floor(Math.random() * 2 ** 31) };
    onSimulation({ ...prefix, choices: [...(prefix.choices ?? []), ...more], random });
  }
  const take = (choice: number) => continueFrom(position, [choice]);
  const takeRandomSteps = (steps: number) => continueFrom(position, [], steps);
  function pick(keys: string[]) {
    const matches = enabled.filter((step) => step.handles.some((key) => keys.includes(key)));
    if (matches.length === 1) take(enabled.indexOf(matches[0]!));
    else setMatching(matches.length > 0 ? matches : null);
  }
  /** Replaces the run with a trace, but only once the server has accepted it. */
  async function open(file: TraceFile, signal: AbortSignal) {
    const trace = traceOf(file);
    await call("step", { model, trace }, signal);
    if (!signal.aborted) onSimulation({ trace });
  }

  const marks = { enabled: (matching ?? enabled).flatMap((step) => step.handles), pointed: pointed?.keys };
  const size = simulation.instance?.size ?? response?.size;
  const choices = (
    <Loaded from={here} doing="Computing the enabled steps">
      {(response) => (
        <Choices
          response={response}
          matching={matching}
          onTake={take}
          onPoint={setPointed}
          onAll={() => setMatching(null)}
        />
      )}
    </Loaded>
  );
  const isAtStart = position === 0 && response?.chosen.length === 0;
  return (
    <>
      <div class="row controls">
        <Button isDisabled={!isReady || isAtStart} onClick={() => continueFrom(position - 1)}>
          Undo
        </Button>
        <Button onClick={() => onSimulation({ instance })}>Restart</Button>
        <Button isDisabled={enabled.length === 0} onClick={() => takeRandomSteps(1)}>
          Random step
        </Button>
        <Button isDisabled={enabled.length === 0} onClick={() => takeRandomSteps(RANDOM_STEPS)}>
          Random walk
        </Button>
        <SizeControl
          sizes={sizes}
          size={size}
          onSize={(size) => onSimulation({ instance: { size, bounds } })}
        />
        <CountControls
          shown={response?.counts}
          chosen={simulation.instance?.counts}
          onCounts={(counts) => onSimulation({ instance: { counts, bounds } })}
        />
        <BoundControls types={types} chosen={bounds} onBounds={setBounds} />
      </div>
      <Loaded from={whole} doing="Starting">
        {({ run, chosen }) => (
          <>
            <OtherSettings model={model} trace={simulation.trace} />
            {chosen.length > 0 && <p class="faint">{chosen.join("; ")}</p>}
            {run ? (
              <RunView run={run} position={position} onPosition={setPosition} marks={marks} onPick={pick}>
                {choices}
              </RunView>
            ) : (
              choices
            )}
          </>
        )}
      </Loaded>
      <Failure error={opening.error} />
      <div class="row controls">
        <FileButton text="Open a trace" onFile={(name, text) => setFile({ name, text })} />
        {run && <TraceButton run={run} name={stem(model.name)} />}
      </div>
    </>
  );
}

/** Points out that an opened trace has its own settings, to which the verdicts do not apply. */
function OtherSettings({ model, trace }: { model: ModelText; trace: Trace | null | undefined }) {
  const settings = trace ? formatSettings({ ...model, settings: trace.settings }) : "";
  if (settings === "" || settings === formatSettings(model)) return null;
  return (
    <p class="notice">
      This run has the settings of its trace: <code>{settings}</code>
    </p>
  );
}

interface ChoicesProps {
  response: StepResponse;
  /** The matching steps, if a click on the picture was ambiguous. */
  matching: Move[] | null;
  onTake: (choice: number) => void;
  onPoint: (step: Move | null) => void;
  onAll: () => void;
}

function Choices({
  response: { run, enabled, enabled_count, bounds },
  matching,
  onTake,
  onPoint,
  onAll,
}: ChoicesProps) {
  const box = useRef<HTMLDivElement>(null);
  // The pressed button may have been removed after its step.
  const hadFocus = box.current?.contains(document.activeElement);
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      (box.current?.querySelector("button") ?? box.current)?.focus();
  });
  // The run ends in neither a deadlock nor termination, so a larger value may enable a step.
  const isAtBound = bounds.length > 0 && enabled_count === 0 && run?.trace.end.kind === "open";
  function heading() {
    if (isAtBound) return "No step is enabled within the bounds";
    if (enabled_count === 0) return "No step is enabled";
    if (matching) return "Choose one of these steps";
    return run ? "Choose a step" : "Choose an initial value";
  }
  return (
    <div class="choices" ref={box} tabIndex={-1}>
      <h3>{heading()}</h3>
      {isAtBound && (
        <p class="faint small">A larger bound may enable one. Changing a bound restarts the run.</p>
      )}
      {enabled.some((step) => step.handles.length > 0) && (
        <p class="faint small">Click a step below, or pick it in the picture.</p>
      )}
      <ul aria-label="Enabled steps" onMouseLeave={() => onPoint(null)}>
        {enabled.map(
          (step, index) =>
            (matching?.includes(step) ?? true) && (
              <li key={index}>
                <button
                  onClick={() => onTake(index)}
                  onMouseEnter={() => onPoint(step)}
                  onFocus={() => onPoint(step)}
                  onBlur={() => onPoint(null)}
                >
                  <StepText step={step} effects={step.effects} trace={run?.trace} />
                </button>
              </li>
            ),
        )}
      </ul>
      {matching && (
        <button class="link" onClick={onAll}>
          Show all
        </button>
      )}
      {bounds.length > 0 && enabled_count > 0 && (
        <p class="faint small">Only the choices within the bounds are listed.</p>
      )}
      {enabled_count > enabled.length && (
        <p class="faint small">
          Showing {enabled.length} of {enabled_count} steps. A random step chooses among all of them.
        </p>
      )}
    </div>
  );
}
