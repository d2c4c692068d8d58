import type { Answers } from "../live/useAnswers";
import { Tally } from "../parts/Badge";

/** The current verdicts in one line, above every screen, and the button that stops the check. */
export function Status({ answers: { about, rows, status, stop, again } }: { answers: Answers }) {
  const isAsking = status === "asking";
  const isDecided = rows.length > 0 && rows.every((row) => row.outcome && !row.isStale);
  return (
    <div class="row status" data-status={status}>
      <h2 title={about?.title ?? undefined}>{about?.title ?? "Model"}</h2>
      <span class="row" role="status" aria-busy={isAsking}>
        <Tally
          verdicts={rows.flatMap(({ outcome, isStale }) =>
            outcome && !isStale ? outcome.answer.verdict : [],
          )}
        />
        {isAsking && <span class="waiting">{isDecided ? "Preparing the evidence…" : "Checking…"}</span>}
        {status === "stopped" && <span class="faint">Stopped.</span>}
      </span>
      <button class="controls" onClick={isAsking ? stop : again}>
        {isAsking ? "Stop" : "Check again"}
      </button>
    </div>
  );
}
