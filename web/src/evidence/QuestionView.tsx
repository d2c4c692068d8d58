/** A question with its verdict, which opens its evidence. */
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Answer, Evidence, Question } from "../api";
import { Badge } from "../parts/Badge";
import { Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { capitalised, duration } from "../util/words";
import { Certificate, ProofView } from "./Proved";
import type { Source } from "./source";
import { Unknown } from "./Unknown";
import { Violated } from "./Violated";

interface Props {
  question: Pick<Question, "name" | "claim">;
  answer?: Answer;
  evidence?: Evidence;
  /** Whether answer and evidence are about an earlier text. */
  isStale?: boolean;
  /** What is being done, as long as more may come. */
  progress?: string;
  source: Source;
  isOpen: boolean;
  onToggle: () => void;
}

export function QuestionView({
  question,
  answer,
  evidence,
  isStale,
  progress,
  source,
  isOpen,
  onToggle,
}: Props) {
  const box = useRef<HTMLElement>(null);
  // Opening one question closes another, which may move this one out of sight.
  useLayoutEffect(() => {
    if (isOpen && box.current?.contains(document.activeElement))
      box.current.scrollIntoView({ block: "nearest" });
  }, [isOpen]);
  const current = isStale ? undefined : answer;
  const without = answer ? `was ${answer.verdict}` : progress ? "asking" : "no answer";
  return (
    <section class="question" ref={box} data-verdict={current?.verdict}>
      <h2>
        <button aria-expanded={isOpen} onClick={onToggle}>
          {current ? <Badge verdict={current.verdict} /> : <span class="badge stale">{without}</span>}
          <span class="about">
            <b>{question.name}</b>{" "}
            <span class="claim">
              <Prose text={question.claim} />
            </span>
            <span class="faint">
              <Prose text={current?.summary ?? progress ?? "not answered for this text"} />
            </span>
          </span>
          {current && <span class="faint small">{duration(current.time_ms)}</span>}
        </button>
      </h2>
      {isOpen && (answer || progress) && (
        <div class="evidence stack" inert={isStale}>
          {evidence ? (
            <EvidenceView evidence={evidence} source={source} />
          ) : (
            progress && <Waiting text={answer ? "Working out the evidence" : "Asking"} />
          )}
          {progress && evidence?.verdict === "unknown" && evidence.advice.length === 0 && (
            <Waiting text="Looking for what to try next" />
          )}
          {answer && (
            <details open={evidence ? isBare(evidence) : !progress}>
              <summary>As the command line says it</summary>
              <pre>{answer.text}</pre>
            </details>
          )}
        </div>
      )}
    </section>
  );
}

function EvidenceView({ evidence, source }: { evidence: Evidence; source: Source }) {
  switch (evidence.verdict) {
    case "violated":
      return evidence.run && <Violated run={evidence.run} source={source} />;
    case "unknown":
      return <Unknown {...evidence} />;
    case "proved":
      return (
        <>
          {evidence.proof && <ProofView proof={evidence.proof} source={source} />}
          <p class="faint">
            <Prose text={capitalised(evidence.checked)} />
          </p>
          {evidence.certificate && <Certificate text={evidence.certificate} source={source} />}
        </>
      );
  }
}

/** Whether there is nothing to look at, so that the text must tell. */
function isBare(evidence: Evidence): boolean {
  if (evidence.verdict === "unknown") return !evidence.candidate;
  return evidence.verdict === "proved" ? !evidence.proof : !evidence.run;
}
