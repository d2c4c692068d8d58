import { useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { SizeControl } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Prose } from "../parts/Prose";
import { Figures } from "../picture/Figure";
import { useLoad } from "../util/hooks";
import { capitalized } from "../util/words";

/** The WSkS formula of one of the safety `properties`, and the path automata that it encodes. */
export function Formula({
  model,
  properties,
  sizes,
}: {
  model: ModelText;
  properties: string[];
  sizes: number[];
}) {
  const [chosen, setProperty] = useState<string>();
  const [size, setSize] = useState<number>();
  const property = properties.find((name) => name === chosen) ?? "deadlock";
  const encoding = useLoad(
    (signal) => call("formula", { model, property, instance: { size } }, signal),
    [model, property, size],
    60,
  );
  return (
    <>
      <label class="row controls">
        Property
        <select value={property} onChange={(event) => setProperty(event.currentTarget.value)}>
          {properties.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </label>
      <Loaded from={encoding} doing="Encoding">
        {({ formula, missing, pictures, size: drawn }) => (
          <>
            {formula ? (
              <FormulaText formula={formula} />
            ) : (
              <p class="notice">
                <Prose text={capitalized(missing ?? "")} />
              </p>
            )}
            <h3>Path automata</h3>
            <p class="faint">
              A path automaton walks the rewriting tree from a variable to the component that it denotes.
            </p>
            <Figures pictures={pictures.slice(0, 1)} />
            <h3>Runs on a rewriting tree</h3>
            <SizeControl sizes={sizes} size={size ?? drawn} onSize={setSize} />
            <Figures pictures={pictures.slice(1)} />
          </>
        )}
      </Loaded>
    </>
  );
}

/** The top-level formula, with its definitions on request. */
function FormulaText({ formula }: { formula: string }) {
  const end = formula.indexOf("\n\n");
  const conjuncts = formula
    .slice(0, end)
    .split("\n")
    .map((line) => line.split("// "));
  return (
    <>
      <p class="faint">If this formula is unsatisfiable, the property holds for all sizes.</p>
      <dl class="conjuncts">
        {conjuncts.map(([conjunct = "", meaning = ""]) => (
          <>
            <dt>
              <code>{conjunct.trimEnd()}</code>
            </dt>
            <dd class="faint">
              <Prose text={meaning} />
            </dd>
          </>
        ))}
      </dl>
      <details>
        <summary>Definitions</summary>
        <pre class="wsks" tabIndex={0}>
          {formula.slice(end).trim()}
        </pre>
      </details>
    </>
  );
}
