/** A report, or a page of a site: all that it shows is in the file. */
import { useState } from "preact/hooks";
import type { Report, Reported } from "../api";
import { QuestionView } from "../evidence/QuestionView";
import type { Source } from "../evidence/source";
import { CardView } from "../gallery/CardView";
import { Topics } from "../gallery/Topics";
import { Tally } from "../parts/Badge";
import { CrosscheckTable } from "../parts/CrosscheckTable";
import { Diagnostics } from "../parts/Diagnostics";
import { Header } from "../parts/Header";
import { Prose } from "../parts/Prose";
import { Tabs } from "../parts/Tabs";
import { Figures } from "../picture/Figure";
import { usePrinting } from "../util/printing";
import { stem } from "../util/words";
import { Listing } from "./Listing";

export function ReportView({ report }: { report: Report }) {
  return (
    <>
      <Header title={report.title} home={report.home} />
      <main class="sheet stack">
        {report.cards.length > 0 && (
          <Topics entries={report.cards}>{(card) => <CardView key={card.path} card={card} />}</Topics>
        )}
        {report.models.map((model) => (
          <ModelView {...model} />
        ))}
        <p class="faint small">Written by paramcheck {report.version}.</p>
      </main>
    </>
  );
}

function ModelView({ example, about, answers, crosscheck }: Reported) {
  const [screen, setScreen] = useState("Verdicts");
  const [open, setOpen] = useState<string | null>(null);
  const isPrinting = usePrinting();
  const shows = (name: string) => isPrinting || screen === name;
  const { parameters = [], schedule } = example.model;
  return (
    <article class="stack reported">
      <div class="row">
        <h2>{about.system ?? stem(example.path)}</h2>
        <code class="faint">
          {[example.path, ...parameters, schedule === "round-robin" ? schedule : ""].join(" ")}
        </code>
        <Tally verdicts={answers.map(({ answer }) => answer.verdict)} />
      </div>
      <p class="faint">
        <Prose text={example.description} />
      </p>
      <Diagnostics about={about} />
      <Tabs
        label={example.path}
        names={["Verdicts", "Pictures", ...(crosscheck ? ["Cross-check"] : []), "Source"]}
        chosen={screen}
        onChoose={setScreen}
      >
        {shows("Verdicts") &&
          answers.map((one) => {
            const { id } = one.answer;
            const question = about.questions.find((question) => question.id === id) ?? {
              name: id,
              claim: "",
            };
            return (
              <QuestionView
                question={question}
                answer={one.answer}
                evidence={one.evidence}
                source={sourceOf(`${stem(example.path)}-${question.name}`, one)}
                isOpen={isPrinting || open === id}
                onToggle={() => setOpen(open === id ? null : id)}
              />
            );
          })}
        {shows("Pictures") ? (
          <Figures pictures={about.pictures} />
        ) : (
          shows("Verdicts") && open === null && <Figures pictures={about.pictures.slice(0, 1)} />
        )}
        {shows("Cross-check") && crosscheck && <CrosscheckTable answer={crosscheck} />}
        {shows("Source") && <Listing model={example.model} language={about.language} />}
      </Tabs>
    </article>
  );
}

function sourceOf(name: string, { evidence, sizes }: Reported["answers"][number]): Source {
  const proofs = evidence.verdict === "proved" && evidence.proof ? [evidence.proof, ...sizes] : [];
  return {
    name,
    sizes: proofs.flatMap((proof) => proof.size ?? []),
    proof: async (size) => proofs.find((proof) => proof.size === size)!,
  };
}
