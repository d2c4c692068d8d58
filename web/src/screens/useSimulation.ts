/** The state of the simulator. The server is stateless: to go back, the page requests a shorter run. */
import type { Calls, ModelText, StepResponse } from "../api";
import { call } from "../live/client";
import { useLoad, useStateOf } from "../util/hooks";

export type Simulation = Omit<Calls["step"]["request"], "model">;

export const START: Simulation = {};

const lengthOf = (response: StepResponse | undefined) => response?.run?.trace.steps.length ?? 0;

/** Truncates the run of `response` at `position`. Position -1 also drops the last chosen initial value. */
export function shortened(
  { instance, trace }: Simulation,
  response: StepResponse,
  position: number,
): Simulation {
  const kept = response.choices.length - (lengthOf(response) - position);
  // The server finds the stuck agents by the property of the trace.
  const keepsTrace = !trace || kept > 0 || (kept === 0 && trace.stuck);
  if (keepsTrace) return { instance, trace, choices: response.choices.slice(0, Math.max(0, kept)) };
  const steps = trace.steps.slice(0, Math.max(0, position));
  return { trace: { ...trace, steps, end: { kind: "open" }, property: null, witnesses: [] }, choices: [] };
}

export function useSimulation(model: ModelText, simulation: Simulation) {
  const whole = useLoad((signal) => call("step", { model, ...simulation }, signal), [model, simulation]);
  const response = whole.value;
  const length = lengthOf(response);
  const [position, setPosition] = useStateOf(response, length);
  const isBack = response && position < length && !whole.isPending;
  const part = useLoad(
    isBack ? (signal) => call("step", { model, ...shortened(simulation, response, position) }, signal) : null,
    [response, position],
    60,
  );
  // `here` has the steps that are enabled at the position.
  return { whole, here: isBack ? part : whole, position, setPosition };
}
