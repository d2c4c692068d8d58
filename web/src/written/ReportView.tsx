/** A report, or one page of a site. All of its data is embedded in the file. */
import { useState } from "preact/hooks";
import type { Report, Reported } from "../api";
import { PropertyView } from "../evidence/PropertyView";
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
import { formatSettings } from "../util/settings";
import { stem } from "../util/words";
import { Listing } from "./Listing";

export function ReportView({ report }: { report: Report }) {
  return (
    <>
      <Header title={report.title} home={report.home} />
      <main class="sheet stack">
        {report.cards.length > 0 && (
          <Topics entries={report.cards}>{(card) => <CardView key={card.href} card={card} />}</Topics>
        )}
        {report.models.map((model) => (
          <ModelView {...model} />
        ))}
        <p class="faint small">Written by paramcheck {report.version}.</p>
      </main>
    </>
  );
}

function ModelView({ example, about, results, crosscheck }: Reported) {
  const [screen, setScreen] = useState("Verdicts");
  const [open, setOpen] = useState<string | null>(null);
  const isPrinting = usePrinting();
  const shows = (name: string) => isPrinting || screen === name;
  return (
    <article class="stack reported">
      <div class="row">
        <h2>{about.title ?? stem(example.path)}</h2>
        <code class="faint">
          {example.path} {formatSettings(example.model)}
        </code>
        <Tally verdicts={results.map(({ outcome }) => outcome.result.verdict)} />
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
          results.map((reported) => {
            const id = reported.outcome.result.property;
            return (
              <PropertyView
                listed={reported.outcome.result}
                outcome={reported.outcome}
                evidence={reported.evidence}
                source={sourceOf(`${stem(example.path)}-${id}`, reported)}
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
        {shows("Cross-check") && crosscheck && <CrosscheckTable crosscheck={crosscheck} />}
        {shows("Source") && <Listing model={example.model} language={about.language} />}
      </Tabs>
    </article>
  );
}

function sourceOf(name: string, { evidence, larger }: Reported["results"][number]): Source {
  const all = evidence.explanation ? [evidence.explanation, ...larger] : [];
  return {
    name,
    sizes: all.flatMap((explanation) => explanation.size ?? []),
    explain: async (size) => all.find((explanation) => explanation.size === size)!,
  };
}
