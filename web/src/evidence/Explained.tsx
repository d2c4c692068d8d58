/** The explanation of a result in an instance of a chosen size, and the certificate of a proof. */
import { useState } from "preact/hooks";
import type { Explanation } from "../api";
import { Button, SizeControl } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { Figure, Figures } from "../picture/Figure";
import { download } from "../util/download";
import { useLoad, useStateOf } from "../util/hooks";
import { capitalized, sentence } from "../util/words";
import type { Source } from "./source";

export function Explained({ explanation, source }: { explanation: Explanation; source: Source }) {
  const [size, setSize] = useState<number | null>(null);
  const load = size === null ? null : (signal: AbortSignal) => source.explain(size, signal);
  const grown = useLoad(load, [size, explanation], 40);
  const sizes = [...new Set([explanation.size ?? [], source.sizes].flat())].sort((a, b) => a - b);
  return (
    <>
      {explanation.invariants.length > 0 && (
        <SizeControl sizes={sizes} size={size ?? explanation.size} onSize={setSize} />
      )}
      <Loaded from={{ ...grown, value: grown.value ?? explanation }} doing="Drawing">
        {({ invariants, remarks, pictures }) => (
          <>
            {invariants.map((invariant, index) => (
              <InvariantView invariant={invariant} number={index + 1} />
            ))}
            <Remarks remarks={remarks} />
            <div class="stack">
              <Figures pictures={pictures} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

/** Whether a remark is a declaration or a comment, which must stay as it is so that it can be pasted into the model. */
const isCode = (remark: string) => remark.endsWith(";") || remark.startsWith("//");

export function Remarks({ remarks }: { remarks: string[] }) {
  return (
    <>
      {remarks.map((remark) => (
        <p class="remark">{isCode(remark) ? <code>{remark}</code> : <Prose text={sentence(remark)} />}</p>
      ))}
    </>
  );
}

function InvariantView({
  invariant,
  number,
}: {
  invariant: Explanation["invariants"][number];
  number: number;
}) {
  const [chosen, choose] = useState(0);
  const member = invariant.members[chosen] ?? invariant.members[0];
  return (
    <div class="stack set">
      <h3>
        Invariant {number}: {invariant.kind}
      </h3>
      <p class="lead remark">
        <Prose text={sentence(invariant.summary)} />
      </p>
      <Reason text={invariant.because} />
      {member?.picture ? (
        <Figure picture={member.picture} />
      ) : (
        <p class="notice">This instance has no such invariant.</p>
      )}
      {invariant.members.length > 1 && (
        <div class="row tight controls" role="group" aria-label={`Examples of invariant ${number}`}>
          Example
          {invariant.members.map((other, index) => (
            <button aria-pressed={other === member} onClick={() => choose(index)}>
              {index + 1}
            </button>
          ))}
        </div>
      )}
      {member && (
        <ul class="places" aria-label="States">
          {member.places.map((place) => (
            <li>{place}</li>
          ))}
        </ul>
      )}
    </div>
  );
}

/** The reason why an invariant holds. Its first line is the argument, and any others are its cases. */
function Reason({ text }: { text: string }) {
  const [argument = "", ...cases] = text.split("\n");
  const heading = <Prose text={sentence(argument.replace(/:$/, ""))} />;
  if (cases.length === 0) return <p class="faint">{heading}</p>;
  return (
    <details class="reason">
      <summary>{heading}</summary>
      <ul class="advice small">
        {cases.map((line) => (
          <li>
            <Prose text={line.replace(/^\s*- /, "")} />
          </li>
        ))}
      </ul>
    </details>
  );
}

export function Certificate({ text, source: { name, certify } }: { text: string; source: Source }) {
  const [tries, setTries] = useStateOf(text, 0);
  const result = useLoad(certify && tries > 0 ? (signal) => certify(text, signal) : null, [text, tries]);
  return (
    <>
      <div class="row controls">
        {certify && (
          <Button isDisabled={result.isPending} onClick={() => setTries(tries + 1)}>
            Certify
          </Button>
        )}
        <button onClick={() => download(`${name}.certificate.json`, text)}>Download certificate</button>
      </div>
      <Loaded from={result} doing="Certifying">
        {({ accepted, text }) => (
          <p class={accepted ? "notice success" : "notice failure"} role="status">
            <b>The certificate is {accepted ? "accepted" : "rejected"}.</b>
            {"\n"}
            <Prose text={accepted ? text : capitalized(text)} />
          </p>
        )}
      </Loaded>
    </>
  );
}
