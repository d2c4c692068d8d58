import type { ModelText } from "../api";
import { PropertyView } from "../evidence/PropertyView";
import type { Source } from "../evidence/source";
import { call } from "../live/client";
import type { Answers } from "../live/useAnswers";
import { stem } from "../util/words";
import { type Walk } from "./useWalk";

interface Props {
  model: ModelText;
  answers: Answers;
  sizes: number[];
  open: string | null;
  onOpen: (id: string | null) => void;
  onSimulate: (walk: Walk) => void;
}

/** All properties of the model; one may be open. */
export function Verdicts({
  model,
  answers: { rows, status, about },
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
  if (rows.length === 0 && about?.title) return <p class="notice">This model has no properties.</p>;
  return (
    <>
      {rows.map(({ of = model, progress = "being checked", ...row }) => {
        const id = row.listed.property;
        return (
          <PropertyView
            key={id}
            {...row}
            progress={status === "asking" ? progress : undefined}
            source={sourceOf(of, id)}
            isOpen={open === id}
            onToggle={() => onOpen(open === id ? null : id)}
          />
        );
      })}
    </>
  );
}
