/** A run at a given step. Used for counterexamples and by the simulator. */
import type { ComponentChildren } from "preact";
import { useMemo, useRef } from "preact/hooks";
import type { Run } from "../api";
import { Breakable } from "../parts/Breakable";
import { Prose } from "../parts/Prose";
import { Figure, Figures } from "../picture/Figure";
import type { Marks } from "../picture/svg";
import { download } from "../util/download";
import { useStepLine } from "./line";
import { snapshotOf, nameOf, type Snapshot } from "./snapshot";
import { LoopNote, Player, type Positioned } from "./Player";
import { StateTable } from "./StateTable";
import { StepList } from "./StepList";
import { Violation } from "./Violation";
import { Waits } from "./Waits";

const MAX_INITIAL_VALUES = 4;

interface Props extends Positioned {
  marks?: Marks;
  onPick?: (keys: string[]) => void;
  /** Whether the sequence chart comes first, at the full width. The simulator leads with the picture to click on. */
  isChartFirst?: boolean;
  /** The content shown beside the picture, above the steps. */
  children?: ComponentChildren;
}

export function RunView({ marks, onPick, children, isChartFirst = false, ...positioned }: Props) {
  const { run, position, onPosition } = positioned;
  const snapshot = useMemo(() => snapshotOf(run, position), [run, position]);
  useStepLine(run, snapshot.frame.line ?? null);

  const charts = run.pictures.filter((picture) => picture.kind === "chart" && run.trace.steps.length > 0);
  const [main, ...others] = run.pictures.filter((picture) => picture.kind !== "chart");
  const look = { marks: { ...snapshot.marks, ...marks }, paints: snapshot.paints, onPick };
  function jump(keys: string[]) {
    const key = keys.find((key) => /^step-\d+$/.test(key));
    if (key) onPosition(Number(key.slice("step-".length)));
  }
  const chart = <Figures pictures={charts} marks={{ lit: [`step-${position}`] }} onPick={jump} />;

  // A picture scrolls to the current step only within its frame, so the whole frame must be in the window.
  const box = useRef<HTMLDivElement>(null);
  function revealFirstPicture() {
    const figure = box.current?.querySelector(".figure");
    if (figure && figure.getBoundingClientRect().bottom > innerHeight)
      figure.scrollIntoView({ block: "nearest" });
  }

  return (
    <div class="stack" ref={box}>
      <Player {...positioned} onPlay={revealFirstPicture} />
      <LoopNote run={run} />
      <Violation {...positioned} />
      <Waits {...positioned} />
      {isChartFirst && chart}
      <div class="stage">
        {main && <Figure picture={main} {...look} />}
        <div class="stack">
          {children}
          <LastStep snapshot={snapshot} />
          {run.trace.end.kind === "fault" && position === run.trace.steps.length && (
            <p class="violation">
              Runtime error: <Prose text={run.trace.end.message} />
            </p>
          )}
          <StepList {...positioned} />
        </div>
      </div>
      {!isChartFirst && chart}
      <StateTable rows={snapshot.rows} initial={run.trace.initial} />
      <Figures pictures={others} {...look} />
    </div>
  );
}

/** A description of the last step and its changes. */
function LastStep({ snapshot: { step, rows, frame } }: { snapshot: Snapshot }) {
  const label = step?.label ?? "Initial state";
  return (
    <div class="last-step" role="status">
      <b>{label}</b>
      {frame.line && !label.includes(`line ${frame.line}`) && (
        <span class="faint"> line&nbsp;{frame.line}</span>
      )}
      {!step && <InitialValues rows={rows} />}
      {frame.effects.map(({ variable, operator, text }) => (
        <p>
          <Breakable text={nameOf(rows[variable]!.variable)} />
          {operator === "=" ? (
            <>
              : <span class="faint">{String(rows[variable]!.before)}</span> → {text}
            </>
          ) : (
            ` ${operator} ${text}`
          )}
        </p>
      ))}
      {frame.violated.map((text) => (
        <p class="violation">
          ✗ <Prose text={text} />
        </p>
      ))}
    </div>
  );
}

/** The first few values. The table of the state has all of them. */
function InitialValues({ rows }: Pick<Snapshot, "rows">) {
  const omitted = rows.length - MAX_INITIAL_VALUES;
  return (
    <>
      {rows.slice(0, MAX_INITIAL_VALUES).map(({ variable, value }) => (
        <p>
          <Breakable text={nameOf(variable)} />: {String(value)}
        </p>
      ))}
      {omitted > 0 && <p class="faint">and {omitted} more in the table below</p>}
    </>
  );
}

export function TraceButton({ run, name }: { run: Run; name: string }) {
  const save = () => download(`${name}.trace.json`, JSON.stringify(run.trace, null, 2) + "\n");
  return <button onClick={save}>Download trace</button>;
}
