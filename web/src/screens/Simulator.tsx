/** Stepping by hand: on the picture or from a list, back, at random, or along a trace from a file. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ModelText, StepAnswer } from "../api";
import { Button, FileButton, SizeControl } from "../parts/controls";
import { Failure, Loaded } from "../parts/Loaded";
import { RunView, TraceButton } from "../run/RunView";
import { StepText } from "../run/StepList";
import { useStateOf } from "../util/hooks";
import { stem } from "../util/words";
import { shortened, useWalk, type Walk } from "./useWalk";

const RANDOM_STEPS = 10;

type Move = StepAnswer["enabled"][number];

export function Simulator({
  model,
  sizes,
  walk,
  onWalk,
}: {
  model: ModelText;
  sizes: number[];
  walk: Walk;
  onWalk: (walk: Walk) => void;
}) {
  const { whole, here, position, setPosition } = useWalk(model, walk);
  const [pointed, setPointed] = useStateOf<Move | null>(here.value, null);
  const [among, setAmong] = useStateOf<Move[] | null>(here.value, null);
  const [unreadable, setUnreadable] = useStateOf<Error | undefined>(walk, undefined);
  const answer = whole.value;
  const run = answer?.run;
  const isReady = answer !== undefined && !here.isPending;
  const enabled = (isReady && here.value?.enabled) || [];
  const instance = run?.trace.instance ? { tree: run.trace.instance } : walk.instance;

  /** Goes back to a position, and continues with further choices or random steps. */
  function goOn(from: number, more: number[] = [], steps = 0) {
    if (!isReady) return;
    const prefix = shortened(walk, answer, from);
    const random = { steps, seed: Math.floor(Math.random() * 2 ** 31) };
    onWalk({ ...prefix, choices: [...(prefix.choices ?? []), ...more], random });
  }
  const take = (choice: number) => goOn(position, [choice]);
  const wander = (steps: number) => goOn(position, [], steps);
  function pick(keys: string[]) {
    const meant = enabled.filter((step) => step.handles.some((key) => keys.includes(key)));
    if (meant.length === 1) take(enabled.indexOf(meant[0]!));
    else setAmong(meant.length > 0 ? meant : null);
  }
  function load(name: string, text: string) {
    try {
      onWalk({ trace: JSON.parse(text) });
    } catch {
      setUnreadable(new Error(`\`${name}\` is not a trace: it is not JSON.`));
    }
  }

  const marks = { enabled: (among ?? enabled).flatMap((step) => step.handles), pointed: pointed?.keys };
  const size = walk.instance?.size ?? (run && new Set(run.trace.variables.map(({ agent }) => agent)).size);
  const choices = (
    <Loaded from={here} doing="Computing the enabled steps">
      {(answer) => (
        <Choices
          answer={answer}
          among={among}
          onTake={take}
          onPoint={setPointed}
          onAll={() => setAmong(null)}
        />
      )}
    </Loaded>
  );
  const isAtStart = position === 0 && answer?.chosen.length === 0;
  return (
    <>
      <div class="row controls">
        <Button isOff={!isReady || isAtStart} onClick={() => goOn(position - 1)}>
          Undo
        </Button>
        <Button onClick={() => onWalk({ instance })}>Restart</Button>
        <Button isOff={enabled.length === 0} onClick={() => wander(1)}>
          Random step
        </Button>
        <Button isOff={enabled.length === 0} onClick={() => wander(RANDOM_STEPS)}>
          Random walk
        </Button>
        <SizeControl sizes={sizes} size={size} onSize={(size) => onWalk({ instance: { size } })} />
      </div>
      <Loaded from={whole} doing="Starting">
        {({ run, chosen }) => (
          <>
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
      <Failure error={unreadable} />
      <div class="row controls">
        <FileButton text="Open a trace" onFile={load} />
        {run && <TraceButton run={run} name={stem(model.name)} />}
      </div>
    </>
  );
}

interface ChoicesProps {
  answer: StepAnswer;
  /** Where a click on the picture could mean several steps: those. */
  among: Move[] | null;
  onTake: (choice: number) => void;
  onPoint: (step: Move | null) => void;
  onAll: () => void;
}

function Choices({ answer: { run, enabled, enabled_count }, among, onTake, onPoint, onAll }: ChoicesProps) {
  const box = useRef<HTMLDivElement>(null);
  // The button that was pressed may be gone after its step.
  const hadFocus = box.current?.contains(document.activeElement);
  useLayoutEffect(() => {
    if (hadFocus && document.activeElement === document.body)
      (box.current?.querySelector("button") ?? box.current)?.focus();
  });
  return (
    <div class="choices" ref={box} tabIndex={-1}>
      <h3>
        {enabled_count === 0
          ? "No step is enabled"
          : among
            ? "Which of these?"
            : run
              ? "Choose a step"
              : "Choose an initial value"}
      </h3>
      {enabled.some((step) => step.handles.length > 0) && (
        <p class="faint small">Here, or on a green line of the picture.</p>
      )}
      <ul aria-label="Enabled steps" onMouseLeave={() => onPoint(null)}>
        {enabled.map(
          (step, index) =>
            (among?.includes(step) ?? true) && (
              <li key={index}>
                <button
                  onClick={() => onTake(index)}
                  onMouseEnter={() => onPoint(step)}
                  onFocus={() => onPoint(step)}
                  onBlur={() => onPoint(null)}
                >
                  <StepText step={step} trace={run?.trace} />
                </button>
              </li>
            ),
        )}
      </ul>
      {among && (
        <button class="link" onClick={onAll}>
          Show all
        </button>
      )}
      {enabled_count > enabled.length && (
        <p class="faint small">
          The first {enabled.length} of {enabled_count}. A random step may take any.
        </p>
      )}
    </div>
  );
}
