/** A proof: its sets in words and in an instance of any size, and its certificate. */
import { useState } from "preact/hooks";
import type { Proof } from "../api";
import { Button, SizeControl } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { Figure, Figures } from "../picture/Figure";
import { download } from "../util/download";
import { useLoad, useStateOf } from "../util/hooks";
import { capitalised, sentence } from "../util/words";
import type { Source } from "./source";

export function ProofView({ proof, source }: { proof: Proof; source: Source }) {
  const [size, setSize] = useState<number | null>(null);
  const grown = useLoad(size === null ? null : (signal) => source.proof(size, signal), [size, proof], 40);
  const sizes = [...new Set([proof.size ?? [], source.sizes].flat())].sort((a, b) => a - b);
  return (
    <>
      {proof.sets.length > 0 && <SizeControl sizes={sizes} size={size ?? proof.size} onSize={setSize} />}
      <Loaded from={{ ...grown, value: grown.value ?? proof }} doing="Drawing">
        {({ sets, remarks, pictures }) => (
          <>
            {sets.map((set, index) => (
              <SetView set={set} number={index + 1} />
            ))}
            {remarks.map((remark) => (
              <p>
                <Prose text={remark} />
              </p>
            ))}
            <Figures pictures={pictures} />
          </>
        )}
      </Loaded>
    </>
  );
}

function SetView({ set, number }: { set: Proof["sets"][number]; number: number }) {
  const [chosen, choose] = useState(0);
  const member = set.members[chosen] ?? set.members[0];
  return (
    <div class="stage set">
      {member ? <Figure picture={member.picture} /> : <p class="notice">This instance has no such set.</p>}
      <div class="stack">
        <h3>
          Set {number}: {set.kind}
        </h3>
        <p class="lead">
          <Prose text={sentence(set.summary)} />
        </p>
        <p class="faint">
          <Prose text={sentence(set.because)} />
        </p>
        {set.members.length > 1 && (
          <div class="row tight controls" role="group" aria-label={`Examples of set ${number}`}>
            Example
            {set.members.map((one, index) => (
              <button aria-pressed={one === member} onClick={() => choose(index)}>
                {index + 1}
              </button>
            ))}
          </div>
        )}
        {member && (
          <ul class="places" aria-label="Places">
            {member.places.map((place) => (
              <li>{place}</li>
            ))}
          </ul>
        )}
        {set.alike.length > 0 && (
          <details>
            <summary>Sets like it</summary>
            <ul class="advice small">
              {set.alike.map((text) => (
                <li>
                  <Prose text={sentence(text)} />
                </li>
              ))}
            </ul>
          </details>
        )}
      </div>
    </div>
  );
}

export function Certificate({ text, source: { name, certify } }: { text: string; source: Source }) {
  const [tries, setTries] = useStateOf(text, 0);
  const result = useLoad(certify && tries > 0 ? (signal) => certify(text, signal) : null, [text, tries]);
  return (
    <>
      <div class="row controls">
        {certify && (
          <Button isOff={result.isPending} onClick={() => setTries(tries + 1)}>
            Certify
          </Button>
        )}
        <button onClick={() => download(`${name}.certificate.json`, text)}>Download certificate</button>
      </div>
      <Loaded from={result} doing="Certifying">
        {({ accepted, text }) => (
          <p class={accepted ? "notice success" : "notice failure"} role="status">
            <b>The certificate is {accepted ? "accepted" : "not accepted"}.</b>
            {"\n"}
            <Prose text={capitalised(text)} />
          </p>
        )}
      </Loaded>
    </>
  );
}
