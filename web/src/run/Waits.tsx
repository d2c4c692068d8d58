import { Button } from "../parts/controls";
import { Prose } from "../parts/Prose";
import { capitalized } from "../util/words";
import type { Positioned } from "./Player";

/** Lists what the stuck agents of the last state wait for. */
export function Waits({ run: { trace }, position, onPosition }: Positioned) {
  if (!trace.stuck) return null;
  const isDeadlock = trace.end.kind === "deadlock";
  const last = trace.steps.length;
  return (
    <section class="stuck" aria-label="Waits">
      <div class="row">
        <b>{isDeadlock ? "In the last state, no step is enabled" : capitalized(trace.stuck.text)}.</b>
        <Button class="link controls" isDisabled={position === last} onClick={() => onPosition(last)}>
          Show the last state
        </Button>
      </div>
      {trace.stuck.waits.length > 0 && (
        <ul tabIndex={0}>
          {trace.stuck.waits.map(({ text }) => (
            <li>
              <Prose text={text} />
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
