import type { Outcome } from "../api";
import { Prose } from "../parts/Prose";
import { capitalized } from "../util/words";

/** Returns the advice that the command line does not need. */
function adviceOfPage({ result }: Outcome): string[] {
  if (result.verdict !== "unknown") return [];
  switch (result.unknown.reason) {
    case "runtime-error":
      return ["correct the runtime error first; the property that reports it has a run that leads there"];
    case "time-limit":
    case "memory-limit":
      return ["to change a limit of `paramcheck serve`, restart it with `--time-limit` or `--memory-limit`"];
    default:
      return [];
  }
}

/** Suggestions for a property that is not proved. */
export function Advice({ outcome }: { outcome: Outcome }) {
  const advice = [...outcome.advice, ...adviceOfPage(outcome).map((text) => ({ text, command: null }))];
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
