/** What a run looks like after some of its steps. */
import type { Cell, Run, Step, Value } from "../api";
import type { Marks, Paint } from "../picture/svg";

export interface Moment {
  /** The step that led here. */
  step: Step | undefined;
  /** `before` is there where that step changed the text. */
  rows: { cell: Cell; value: Value; before: string | undefined }[];
  wrong: string[];
  marks: Marks;
  paints: Paint[];
}

export function momentOf(run: Run, position: number): Moment {
  const values = [...run.start];
  const before = new Map<number, string | undefined>();
  for (const frame of run.frames.slice(0, position)) {
    before.clear();
    for (const { cell, value } of frame.changes) {
      if (values[cell]?.text !== value.text) before.set(cell, values[cell]?.text);
      values[cell] = value;
    }
  }
  const frame = run.frames[position - 1];
  const rows = run.cells.map((cell, index) => ({ cell, value: values[index]!, before: before.get(index) }));
  return {
    step: frame?.step,
    rows,
    wrong: (frame ?? run).wrong,
    marks: {
      lit: frame?.step.keys,
      here: values.flatMap((value) => value.locations),
      culprit: position >= (run.loop_start ?? run.frames.length) ? run.culprits : [],
    },
    paints: rows.flatMap(({ cell: { key, owner }, value }) => (key ? [{ key, owner, ...value }] : [])),
  };
}

export const nameOf = ({ owner, variable }: Cell) =>
  [owner, variable].filter(Boolean).join(variable?.includes(" ") ? ", " : ".");

/** What a step does, and what comes of it. */
export function partsOf(text: string): [string, string] {
  const [deed = "", ...effects] = text.split(" — ");
  return [deed, effects.join(" — ").replaceAll(" -> ", " → ")];
}

/** The position after this one. At the end of a lasso it goes round again. */
export function next(run: Run, position: number): number | null {
  if (position < run.frames.length) return position + 1;
  return run.loop_start !== null && run.loop_start < run.frames.length ? run.loop_start + 1 : null;
}

export const isInLoop = (run: Run, position: number) => run.loop_start !== null && position > run.loop_start;
