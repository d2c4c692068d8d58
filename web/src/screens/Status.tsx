import type { Answers } from "../live/useAnswers";
import { Tally } from "../parts/Badge";

/** The current verdicts in one line, above every screen, and the button that stops the asking. */
export function Status({ answers: { about, rows, status, stop, again } }: { answers: Answers }) {
  const isAsking = status === "asking";
  const isDecided = rows.length > 0 && rows.every((row) => row.answer && !row.isStale);
  return (
    <div class="row status" data-status={status}>
      <h2 title={about?.system ?? undefined}>{about?.system ?? "Model"}</h2>
      <span class="row" role="status" aria-busy={isAsking}>
        <Tally verdicts={rows.flatMap(({ answer, isStale }) => (answer && !isStale ? answer.verdict : []))} />
        {isAsking && <span class="waiting">{isDecided ? "Working out the evidence…" : "Asking…"}</span>}
        {status === "stopped" && <span class="faint">Stopped.</span>}
      </span>
      <button class="controls" onClick={isAsking ? stop : again}>
        {isAsking ? "Stop" : "Ask again"}
      </button>
    </div>
  );
}
