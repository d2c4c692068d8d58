/** A property with its verdict. It expands to show the evidence. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { Detail, Evidence, Outcome, Property } from "../api";
import { Badge } from "../parts/Badge";
import { Waiting } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { duration, finding } from "../util/words";
import { Advice } from "./Advice";
import { Certificate, Explained, Remarks } from "./Explained";
import { FailingSteps, gapOf, headline, Induction, notesOf, statesOf } from "./Induction";
import type { Source } from "./source";
import { Violated } from "./Violated";

interface Props {
  listed: Property;
  outcome?: Outcome;
  evidence?: Evidence;
  /** Whether `outcome` and `evidence` refer to an earlier version of the model. */
  isStale?: boolean;
  /** The current activity, while more results may still arrive. */
  progress?: string;
  /** The findings about the current version. They are shown until it has a verdict. */
  interim?: Detail[];
  source: Source;
  isOpen: boolean;
  onToggle: () => void;
  /** Expands another property, and checks it if necessary. */
  onShow: (property: string) => void;
  /** Controls that precede the evidence. */
  children?: ComponentChildren;
}

export function PropertyView({
  listed,
  outcome,
  evidence,
  isStale,
  progress,
  interim = [],
  source,
  isOpen,
  onToggle,
  onShow,
  children,
}: Props) {
  const box = useRef<HTMLElement>(null);
  // Opening one property closes another, which may scroll this one out of view.
  useLayoutEffect(() => {
    if (isOpen && box.current?.contains(document.activeElement))
      box.current.scrollIntoView({ block: "nearest" });
  }, [isOpen]);
  const current = isStale ? undefined : outcome;
  const details = outcome?.result.details ?? [];
  const early = current ? [] : interim;
  const earlyRemarks = [...gapOf(early), ...notesOf(early)];
  const activity = [statesOf(early).map(headline)[0] ?? earlyRemarks[0], progress].filter(Boolean).join("; ");
  const repeatsName = [listed.property, `pattern ${listed.property}`].includes(listed.formula);
  const without = outcome ? `was ${outcome.result.verdict}` : progress ? "checking" : "no result";
  return (
    <section class="property" ref={box} data-verdict={current?.result.verdict}>
      <h2>
        <button aria-expanded={isOpen} onClick={onToggle}>
          {current ? <Badge verdict={current.result.verdict} /> : <span class="badge stale">{without}</span>}
          <span class="about">
            <b>{listed.property}</b> {!repeatsName && <code class="claim">{listed.formula}</code>}
            <span class="faint">
              <Prose
                text={current ? finding(listed, current.summary) : activity || "not checked for this version"}
              />
            </span>
          </span>
          {current && <span class="faint small">{duration(current.result.time_ms)}</span>}
        </button>
      </h2>
      {current && <Warnings outcome={current} onShow={onShow} />}
      {isOpen && early.length > 0 && (
        <div class="evidence stack">
          <Remarks remarks={earlyRemarks} />
          <FailingSteps details={early} />
          {statesOf(early).map((state) => (
            <Induction {...state} />
          ))}
          {progress && <Waiting text="Searching for a proof" />}
        </div>
      )}
      {isOpen && early.length === 0 && (outcome || progress) && (
        <div class="evidence stack" inert={isStale}>
          {children}
          <Remarks remarks={[...(outcome?.result.remarks ?? []), ...gapOf(details)]} />
          <FailingSteps details={details} />
          {statesOf(details).map((state) => (
            <Induction {...state} />
          ))}
          {evidence ? (
            <EvidenceView evidence={evidence} source={source} />
          ) : (
            progress && <Waiting text={outcome ? "Preparing the evidence" : "Checking"} />
          )}
          {outcome && <Advice outcome={outcome} />}
          {outcome && (
            <details
              open={
                statesOf(details).length === 0 &&
                (evidence ? !evidence.run && !evidence.explanation : !progress)
              }
            >
              <summary>Command-line output</summary>
              <pre>{outcome.text}</pre>
            </details>
          )}
        </div>
      )}
    </section>
  );
}

/** The warnings about a result. They are visible even if the property is collapsed. */
function Warnings({
  outcome: { warnings, follow_up },
  onShow,
}: { outcome: Outcome } & Pick<Props, "onShow">) {
  if (warnings.length === 0) return null;
  return (
    <div class="warnings row">
      <ul>
        {warnings.map((message) => (
          <li>
            <b>Warning:</b> <Prose text={message} />
          </li>
        ))}
      </ul>
      {follow_up !== null && (
        <button class="controls" onClick={() => onShow(follow_up)}>
          Show {follow_up}
        </button>
      )}
    </div>
  );
}

function EvidenceView({ evidence, source }: { evidence: Evidence; source: Source }) {
  const { run, explanation, remarks, certificate } = evidence;
  return (
    <>
      {run && <Violated run={run} source={source} />}
      {explanation && <Explained explanation={explanation} source={source} />}
      <div class="faint stack">
        <Remarks remarks={remarks} />
      </div>
      {certificate && <Certificate text={certificate} source={source} />}
    </>
  );
}
