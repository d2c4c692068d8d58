/** Carries the simulator's run, or at least its size, over an edit of the model. */
import { useRef, useState } from "preact/hooks";
import type { ModelText, StepResponse } from "../api";
import { call } from "../live/client";
import { useLoad } from "../util/hooks";
import { formatSettings } from "../util/settings";
import { START, type Simulation } from "./useSimulation";

/** A simulation, with the version of the model that it is valid for. */
interface Session {
  model: ModelText;
  simulation: Simulation;
  /** Whether the user's run does not fit this version, so that the simulation starts afresh. */
  isRestarted?: boolean;
}

/** The delay after a keystroke, so that a burst of them costs one replay. */
const DELAY_MS = 60;

/**
 * Holds the simulation that the user has last chosen, and adapts it to `model` while `isShown`. The choice itself is
 * kept, so a run that one edit breaks returns when a later edit repairs it.
 */
export function useResumed(model: ModelText, isShown: boolean) {
  const [chosen, setChosen] = useState<Session>({ model, simulation: START });
  const isOutdated = chosen.model !== model && chosen.simulation !== START;
  const resumed = useLoad(
    isOutdated && isShown ? (signal) => resume(chosen, model, signal) : null,
    [chosen, model],
    DELAY_MS,
  );

  // The previous session stays in view until the next one is ready.
  const shown = useRef(chosen);
  if (!isOutdated) shown.current = { model, simulation: chosen.simulation };
  else if (resumed.value && !resumed.isPending) shown.current = resumed.value;
  return {
    ...shown.current,
    isPending: resumed.isPending,
    choose: (simulation: Simulation) => setChosen({ model, simulation }),
  };
}

/** Returns the first of these that `model` allows: the same run, the same instance, the same size, or the default. */
async function resume(chosen: Session, model: ModelText, signal: AbortSignal): Promise<Session> {
  const attempt = (version: ModelText, simulation: Simulation) =>
    call("step", { model: version, ...simulation }, signal).catch(() => undefined);
  const before = await attempt(chosen.model, chosen.simulation);
  const { instance } = chosen.simulation;

  // A trace has its own settings, which would override the new ones.
  const run = formatSettings(chosen.model) === formatSettings(model) ? runOf(before) : undefined;
  if (run && (await attempt(model, { instance, ...run }))) return { model, simulation: { instance, ...run } };

  const isRestarted = runOf(before) !== undefined;
  const tree = before?.run?.trace.instance;
  const instances = [instance ?? { tree }, { size: instance?.size ?? before?.size }];
  for (const simulation of instances.map((candidate) => ({ instance: candidate }))) {
    if (await attempt(model, simulation)) return { model, simulation, isRestarted };
  }
  return { model, simulation: START, isRestarted };
}

/** Returns the steps taken so far as a trace. The indices of choices would mean other steps after an edit. */
function runOf(response: StepResponse | undefined): Simulation | undefined {
  const trace = response?.run?.trace;
  if (!trace || (trace.steps.length === 0 && response.choices.length === 0)) return undefined;
  return { trace: { ...trace, end: { kind: "open" }, property: null, witnesses: [], stuck: undefined } };
}
