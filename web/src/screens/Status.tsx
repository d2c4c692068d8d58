import type { Results } from "../live/useResults";
import { Tally } from "../parts/Badge";

/** The current verdicts in one line, above every screen, and the button that stops the check. */
export function Status({ results: { about, rows, status, stop, again } }: { results: Results }) {
  const isChecking = status === "checking";
  const isDecided = rows.length > 0 && rows.every((row) => row.outcome && !row.isStale);
  return (
    <div class="row status" data-status={status}>
      <h2 title={about?.title ?? undefined}>{about?.title ?? "Model"}</h2>
      <span class="row" role="status" aria-busy={isChecking}>
        <Tally
          verdicts={rows.flatMap(({ outcome, isStale }) =>
            outcome && !isStale ? outcome.result.verdict : [],
          )}
        />
        {isChecking && <span class="waiting">{isDecided ? "Preparing the evidence…" : "Checking…"}</span>}
        {status === "stopped" && <span class="faint">Stopped.</span>}
      </span>
      <button class="controls" onClick={isChecking ? stop : again}>
        {isChecking ? "Stop" : "Check again"}
      </button>
    </div>
  );
}
