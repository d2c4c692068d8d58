import type { Model, Question } from "../api";
import { QuestionView } from "../evidence/QuestionView";
import type { Source } from "../evidence/source";
import { call } from "../live/client";
import type { Answers } from "../live/useAnswers";
import { stem } from "../util/words";
import { walkOf, type Walk } from "./useWalk";

interface Props {
  model: Model;
  answers: Answers;
  sizes: number[];
  open: string | null;
  onOpen: (id: string | null) => void;
  onSimulate: (walk: Walk) => void;
}

/** All questions of the model; one may be open. */
export function Verdicts({
  model,
  answers: { rows, status, about },
  sizes,
  open,
  onOpen,
  onSimulate,
}: Props) {
  const sourceOf = (model: Model, question: Question): Source => ({
    name: `${stem(model.name)}-${question.name}`,
    sizes,
    proof: (size, signal) => call("proof", { model, question: question.id, instance: { size } }, signal),
    certify: (certificate, signal) => call("certify", { model, certificate }, signal),
    simulate: (run) => onSimulate(walkOf(run)),
  });
  if (rows.length === 0 && about?.system) return <p class="notice">This model asks no question.</p>;
  return (
    <>
      {rows.map(({ of = model, progress = "being asked", ...row }) => {
        const { id } = row.question;
        return (
          <QuestionView
            key={id}
            {...row}
            progress={status === "asking" ? progress : undefined}
            source={sourceOf(of, row.question)}
            isOpen={open === id}
            onToggle={() => onOpen(open === id ? null : id)}
          />
        );
      })}
    </>
  );
}
