import type { Run } from "../api";
import { Button } from "../parts/controls";
import { useStateOf, useWork } from "../util/hooks";
import { loopStart, next } from "./snapshot";

const PACE_MS = 900;

export interface Positioned {
  run: Run;
  /** The number of steps taken. */
  position: number;
  onPosition: (position: number) => void;
}

/** The slider over the steps of a run. */
export function Player({ run, position, onPosition, onPlay }: Positioned & { onPlay: () => void }) {
  const [isPlaying, setPlaying] = useStateOf(run, false);
  const { length } = run.trace.steps;
  const start = loopStart(run) ?? length;
  const following = next(run, position);
  useWork(
    () => {
      if (!isPlaying) return;
      if (following === null) setPlaying(false);
      else onPosition(following);
    },
    [isPlaying, position],
    PACE_MS,
  );
  function play() {
    if (!isPlaying) {
      onPosition(following ?? 0);
      onPlay();
    }
    setPlaying(!isPlaying);
  }
  const text = `step ${position} of ${length}`;
  return (
    <div class="player controls">
      <Button class="primary" isDisabled={length === 0} onClick={play}>
        {isPlaying ? "Pause" : "Play"}
      </Button>
      <Button label="Previous step" isDisabled={position === 0} onClick={() => onPosition(position - 1)}>
        ←
      </Button>
      <Button
        label="Next step"
        isDisabled={following === null}
        onClick={() => onPosition(following ?? position)}
      >
        →
      </Button>
      <div class="track">
        <input
          type="range"
          aria-label="Step"
          aria-valuetext={text}
          max={length}
          value={position}
          onInput={(event) => onPosition(event.currentTarget.valueAsNumber)}
        />
        {start < length && <div class="loop" style={{ left: `${(100 * start) / length}%` }} />}
      </div>
      <span>{text}</span>
    </div>
  );
}

/** Describes the cycle of a lasso, and names the agents that starve. */
export function LoopNote({ run }: { run: Run }) {
  const start = loopStart(run);
  if (start === null) return null;
  const { witnesses = [] } = run.trace;
  // The values of quantified names, as in `p = Proc#1`, do not say which agent waits.
  const starving = witnesses.some((witness) => witness.includes(" = "))
    ? ` The wait never ends for ${witnesses.join(", ")}.`
    : witnesses.map((agent) => ` ${agent} starves.`);
  const [first, last] = [start + 1, run.trace.steps.length];
  if (first > last) return <p class="looping">The run stays in its last state forever.{starving}</p>;
  return (
    <p class="looping">
      ↻ {first === last ? `Step ${last} repeats` : `Steps ${first} to ${last} repeat`} forever.{starving}
    </p>
  );
}
