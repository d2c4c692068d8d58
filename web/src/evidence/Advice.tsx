import type { Outcome } from "../api";
import { Prose } from "../parts/Prose";
import { capitalized } from "../util/words";

/** Suggestions for a property that is not proved. */
export function Advice({ advice }: Pick<Outcome, "advice">) {
  if (advice.length === 0) return null;
  return (
    <>
      <h3>What to try next</h3>
      <ul class="advice">
        {advice.map(({ text, command }) => (
          <li>
            <Prose text={capitalized(text)} />
            {command && <pre>{command}</pre>}
          </li>
        ))}
      </ul>
    </>
  );
}
