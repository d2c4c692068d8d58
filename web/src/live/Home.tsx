import { useState } from "preact/hooks";
import type { Gallery, ModelText } from "../api";
import { Topics } from "../gallery/Topics";
import { FileButton } from "../parts/controls";
import { Header } from "../parts/Header";
import { Prose } from "../parts/Prose";
import { capitalized, fileName } from "../util/words";
import { addOwn } from "./drafts";
import { LiveCard } from "./LiveCard";
import { hrefOf } from "./route";
import { IS_PLAYGROUND } from "./transport";

function begin(model: ModelText, description: string) {
  location.hash = hrefOf(addOwn(model, description));
}

/** The gallery, with buttons to open or create a model. `missing` is a requested path that does not exist. */
export function Home({ gallery, missing }: { gallery: Gallery; missing: string | null }) {
  const [showsTemplates, setShowsTemplates] = useState(false);
  return (
    <>
      <Header title={capitalized(gallery.title)}>
        <FileButton
          text="Open a file"
          onFile={(name, text) => begin({ name, text }, "Opened from a file.")}
        />
        <button
          class="primary"
          aria-expanded={showsTemplates}
          onClick={() => setShowsTemplates(!showsTemplates)}
        >
          New model
        </button>
      </Header>
      <main class="sheet stack">
        {missing !== null && (
          <p class="notice failure" role="alert">
            There is no model <code>{missing}</code> in this gallery.
          </p>
        )}
        {showsTemplates && (
          <section class="topic">
            <h2>Start from a template</h2>
            <div class="cards templates">
              {gallery.templates.map(({ model, description }) => (
                <button onClick={() => begin(model, description)}>
                  <b>{fileName(model.name)}</b>{" "}
                  <span class="faint">
                    <Prose text={description} />
                  </span>
                </button>
              ))}
            </div>
          </section>
        )}
        <div class="welcome">
          <h2>Parameterized model checking</h2>
          <p class="faint">
            Choose a model to explore its proofs and counterexamples. The verdicts update as you edit.
          </p>
          {IS_PLAYGROUND && (
            <p class="faint small">
              Everything runs in this browser, and nothing is sent anywhere. Decision diagrams, MONA, other
              verifiers and clusters need the command line.
            </p>
          )}
        </div>
        <Topics entries={gallery.models}>
          {(example) => <LiveCard key={example.path} example={example} />}
        </Topics>
        {gallery.skipped.map((reason) => (
          <p class="notice">
            Skipped: <Prose text={reason} />
          </p>
        ))}
      </main>
      <footer class="licenses">
        <a href="LICENSES.txt">Third-party licenses</a>
      </footer>
    </>
  );
}
