/** The state of the simulator. The server keeps none: going back is asking with fewer choices. */
import type { Calls, Model, Run } from "../api";
import { call } from "../live/client";
import { useLoad, useStateOf } from "../util/hooks";

export type Walk = Omit<Calls["step"]["request"], "model">;

export const START: Walk = {};

/** The walk that takes the first steps of a run, and then those of `more`. */
export function walkOf(run: Run, steps = run.frames.length, ...more: number[]): Walk {
  const choices = [...(run.choices ?? []).slice(0, steps), ...more];
  return { instance: run.instance === null ? undefined : { tree: run.instance }, choices };
}

export function useWalk(model: Model, walk: Walk) {
  const whole = useLoad((signal) => call("step", { model, ...walk }, signal), [model, walk]);
  const run = whole.value?.run;
  const length = run?.frames.length ?? 0;
  const [position, setPosition] = useStateOf(run, length);
  const isBack = run?.choices && position < length && !whole.isPending;
  const part = useLoad(
    isBack ? (signal) => call("step", { model, ...walkOf(run, position) }, signal) : null,
    [run, position],
    60,
  );
  // `here` has the steps that are enabled at the position.
  return { whole, here: isBack ? part : whole, position, setPosition };
}
