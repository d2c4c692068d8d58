import type { Run } from "../api";
import { Button } from "../parts/controls";
import { useStateOf, useWork } from "../util/hooks";
import { next } from "./moment";

const PACE_MS = 900;

export interface Positioned {
  run: Run;
  /** How many steps were taken. */
  position: number;
  onPosition: (position: number) => void;
}

/** The slider over the steps of a run. */
export function Player({ run, position, onPosition }: Positioned) {
  const [isPlaying, setPlaying] = useStateOf(run, false);
  const { length } = run.frames;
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
    if (!isPlaying) onPosition(following ?? 0);
    setPlaying(!isPlaying);
  }
  const text = `step ${position} of ${length}`;
  return (
    <div class="player controls">
      <Button class="primary" isOff={length === 0} onClick={play}>
        {isPlaying ? "Pause" : "Play"}
      </Button>
      <Button label="Previous step" isOff={position === 0} onClick={() => onPosition(position - 1)}>
        ←
      </Button>
      <Button label="Next step" isOff={following === null} onClick={() => onPosition(following ?? position)}>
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
        {isLasso(run) && <div class="loop" style={{ left: `${(100 * run.loop_start) / length}%` }} />}
      </div>
      <span>{text}</span>
    </div>
  );
}

/** Says which steps repeat, and who suffers from it. */
export function LoopNote({ run }: { run: Run }) {
  if (run.loop_start === null) return null;
  const waiting = run.cells
    .filter(({ key }) => key && run.culprits.includes(key))
    .map(({ owner }) => ` ${owner} waits in vain.`);
  if (!isLasso(run)) return <p class="looping">The run stays in its last state for ever.{waiting}</p>;
  const [first, last] = [run.loop_start + 1, run.frames.length];
  return (
    <p class="looping">
      ↻ {first === last ? `Step ${last} repeats` : `Steps ${first} to ${last} repeat`} for ever.{waiting}
    </p>
  );
}

const isLasso = (run: Run): run is Run & { loop_start: number } =>
  run.loop_start !== null && run.loop_start < run.frames.length;
