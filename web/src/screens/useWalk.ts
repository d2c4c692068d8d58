/** The state of the simulator. The server keeps none: to go back, the page requests a shorter run. */
import type { Calls, ModelText, StepAnswer } from "../api";
import { call } from "../live/client";
import { useLoad, useStateOf } from "../util/hooks";

export type Walk = Omit<Calls["step"]["request"], "model">;

export const START: Walk = {};

const lengthOf = (answer: StepAnswer | undefined) => answer?.run?.trace.steps.length ?? 0;

/** The walk that led to `answer`, up to a position. Position -1 also drops the last initial value chosen. */
export function shortened({ instance, trace }: Walk, answer: StepAnswer, position: number): Walk {
  const kept = answer.choices.length - (lengthOf(answer) - position);
  if (!trace || kept > 0) return { instance, trace, choices: answer.choices.slice(0, Math.max(0, kept)) };
  const steps = trace.steps.slice(0, Math.max(0, position));
  return { trace: { ...trace, steps, end: { kind: "open" }, property: null, witnesses: [] }, choices: [] };
}

export function useWalk(model: ModelText, walk: Walk) {
  const whole = useLoad((signal) => call("step", { model, ...walk }, signal), [model, walk]);
  const answer = whole.value;
  const length = lengthOf(answer);
  const [position, setPosition] = useStateOf(answer, length);
  const isBack = answer && position < length && !whole.isPending;
  const part = useLoad(
    isBack ? (signal) => call("step", { model, ...shortened(walk, answer, position) }, signal) : null,
    [answer, position],
    60,
  );
  // `here` has the steps that are enabled at the position.
  return { whole, here: isBack ? part : whole, position, setPosition };
}
