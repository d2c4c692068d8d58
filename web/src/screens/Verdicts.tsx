import type { ModelText } from "../api";
import { PropertyView } from "../evidence/PropertyView";
import type { Source } from "../evidence/source";
import { call } from "../live/client";
import type { Results } from "../live/useResults";
import { stem } from "../util/words";
import { FixedSize } from "./FixedSize";
import { type Simulation } from "./useSimulation";

interface Props {
  model: ModelText;
  results: Results;
  sizes: number[];
  open: string | null;
  onOpen: (id: string | null) => void;
  onSimulate: (simulation: Simulation) => void;
}

/** All properties of the model. At most one is expanded. */
export function Verdicts({
  model,
  results: { rows, status, about, request },
  sizes,
  open,
  onOpen,
  onSimulate,
}: Props) {
  const sourceOf = (model: ModelText, property: string): Source => ({
    name: `${stem(model.name)}-${property}`,
    sizes,
    explain: (size, signal) => call("explain", { model, property, instance: { size } }, signal),
    certify: (certificate, signal) => call("certify", { model, certificate }, signal),
    simulate: (run) => onSimulate({ trace: run.trace }),
  });
  const onRequest = about?.on_request ?? [];
  function show(property: string) {
    request(property);
    onOpen(property);
  }
  return (
    <>
      {rows.length === 0 && about?.title && <p class="notice">This model has no properties.</p>}
      {rows.map(({ of = model, progress = "checking", ...row }) => {
        const id = row.listed.property;
        return (
          <PropertyView
            key={id}
            {...row}
            progress={status === "checking" ? progress : undefined}
            source={sourceOf(of, id)}
            isOpen={open === id}
            onToggle={() => onOpen(open === id ? null : id)}
            onShow={show}
          >
            {row.outcome?.result.verdict === "unknown" && !row.isStale && sizes.length > 0 && (
              <FixedSize model={of} unknown={row.outcome} source={sourceOf(of, id)} />
            )}
          </PropertyView>
        );
      })}
      {onRequest.length > 0 && (
        <p class="row small">
          <span class="faint">Checked only on request:</span>
          {onRequest.map(({ property }) => (
            <button key={property} onClick={() => show(property)}>
              Check {property}
            </button>
          ))}
        </p>
      )}
    </>
  );
}
