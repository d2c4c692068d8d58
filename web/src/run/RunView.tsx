/** A run at one of its steps: for a counterexample and for the simulator. */
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { Run } from "../api";
import { Prose } from "../parts/Prose";
import { Table } from "../parts/Table";
import { Figure, Figures } from "../picture/Figure";
import type { Marks } from "../picture/svg";
import { download } from "../util/download";
import { momentOf, nameOf, type Moment } from "./moment";
import { LoopNote, Player, type Positioned } from "./Player";
import { StepList } from "./StepList";

interface Props extends Positioned {
  marks?: Marks;
  onPick?: (keys: string[]) => void;
  /** What stands beside the picture, above the steps. */
  children?: ComponentChildren;
}

export function RunView({ marks, onPick, children, ...positioned }: Props) {
  const { run, position, onPosition } = positioned;
  const moment = useMemo(() => momentOf(run, position), [run, position]);
  const charts = run.pictures.filter((picture) => picture.kind === "chart" && run.trace.steps.length > 0);
  const [main, ...others] = run.pictures.filter((picture) => picture.kind !== "chart");
  const look = { marks: { ...moment.marks, ...marks }, paints: moment.paints, onPick };
  function jump(keys: string[]) {
    const key = keys.find((key) => /^step-\d+$/.test(key));
    if (key) onPosition(Number(key.slice("step-".length)));
  }
  return (
    <div class="stack">
      <Player {...positioned} />
      <LoopNote run={run} />
      <div class="stage">
        {main && <Figure picture={main} {...look} />}
        <div class="stack">
          {children}
          <Happening moment={moment} />
          {run.trace.end.kind === "fault" && position === run.trace.steps.length && (
            <p class="wrong">
              Runtime error: <Prose text={run.trace.end.message} />
            </p>
          )}
          <StepList {...positioned} />
        </div>
      </div>
      <div class="stage">
        <div class="stack">
          <Figures pictures={charts} marks={{ lit: [`step-${position}`] }} onPick={jump} />
          <Figures pictures={others} {...look} />
        </div>
        <Table label="State" columns={["Variable", "Value"]}>
          {moment.rows.map(({ variable, value, before }) => (
            <tr class={before === undefined ? "" : "changed"}>
              <th scope="row">{nameOf(variable)}</th>
              <td>{String(value)}</td>
            </tr>
          ))}
        </Table>
      </div>
    </div>
  );
}

/** The last step and what it changed, in words. */
function Happening({ moment: { step, rows, frame } }: { moment: Moment }) {
  const label = step?.label ?? "Initial state";
  return (
    <div class="happening" role="status">
      <b>{label}</b>
      {frame.line && !label.includes(`line ${frame.line}`) && (
        <span class="faint"> line&nbsp;{frame.line}</span>
      )}
      {rows.map(
        ({ variable, value, before }) =>
          before !== undefined && (
            <p>
              {nameOf(variable)}: <span class="faint">{String(before)}</span> → {String(value)}
            </p>
          ),
      )}
      {frame.violated.map((text) => (
        <p class="wrong">
          ✗ <Prose text={text} />
        </p>
      ))}
    </div>
  );
}

export function TraceButton({ run, name }: { run: Run; name: string }) {
  const save = () => download(`${name}.trace.json`, JSON.stringify(run.trace, null, 2) + "\n");
  return <button onClick={save}>Download trace</button>;
}
