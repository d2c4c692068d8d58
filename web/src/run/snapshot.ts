/** The state of a run after a given number of steps. */
import type { Effect, Run, Step, Trace, Value } from "../api";
import type { Marks, Paint } from "../picture/svg";

type Variable = Trace["variables"][number];

/** The picture key of the arrows that show the waits in the last state. */
const WAITS = "waits";

export interface Snapshot {
  /** The step that led to this state. */
  step: Step | undefined;
  frame: Run["frames"][number];
  /** `before` is present if that step changed the value. */
  rows: { variable: Variable; value: Value; before: Value | undefined }[];
  marks: Marks;
  paints: Paint[];
}

export function snapshotOf(run: Run, position: number): Snapshot {
  const { trace, boxes } = run;
  const values = [...trace.initial];
  const before = new Map<number, Value | undefined>();
  for (const step of trace.steps.slice(0, position)) {
    before.clear();
    for (const { variable, value } of step.changes) {
      before.set(variable, values[variable]);
      values[variable] = value;
    }
  }
  const frame = run.frames[position]!;
  const paints = boxes.map(({ variable, key, fills }) => {
    const text = String(values[variable]);
    const fill = Object.hasOwn(fills, text) ? fills[text]! : null;
    return { key, owner: trace.variables[variable]!.agent, text, fill };
  });
  const witnesses = position >= (loopStart(run) ?? trace.steps.length) ? trace.witnesses : [];
  // A witness may also name a quantified variable, as in `i = Cache#1`.
  const agents = new Set(witnesses?.map((witness) => witness.split(" = ").at(-1)));
  const stuck = position === trace.steps.length ? trace.stuck : null;
  stuck?.agents.forEach((agent) => agents.add(agent));
  return {
    step: trace.steps[position - 1],
    frame,
    rows: trace.variables.map((variable, index) => ({
      variable,
      value: values[index]!,
      before: before.get(index),
    })),
    marks: {
      lit: frame.keys,
      here: stuck ? [...frame.locations, WAITS] : frame.locations,
      witness: boxes
        .filter(({ variable }) => agents.has(trace.variables[variable]!.agent))
        .map(({ owner }) => owner),
      changed: boxes.filter(({ variable }) => before.has(variable)).map(({ key }) => key),
    },
    paints,
  };
}

export const nameOf = ({ agent, name }: Variable) =>
  [agent, name].filter(Boolean).join(name?.includes(" ") ? ", " : ".");

/** Formats the effects of a step one by one, without internal variables. */
export const describeEffects = (effects: Effect[], variables: Variable[]) =>
  effects.flatMap(({ variable, operator, text }) => {
    const changed = variables[variable];
    return changed && !changed.internal
      ? `${nameOf(changed)} ${operator === "=" ? "→" : operator} ${text}`
      : [];
  });

/** Returns the length of the prefix of a lasso, or null for a finite run. */
export const loopStart = ({ trace: { end } }: Run) => (end.kind === "loop" ? end.from : null);

/** Returns the next position. At the end of a lasso, the cycle starts again. */
export function next(run: Run, position: number): number | null {
  if (position < run.trace.steps.length) return position + 1;
  const start = loopStart(run);
  return start !== null && start < run.trace.steps.length ? start + 1 : null;
}

export const isInLoop = (run: Run, position: number) => position > (loopStart(run) ?? Infinity);
