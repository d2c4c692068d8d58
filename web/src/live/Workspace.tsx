/** The view of one model: the editor on one side, the results on the other. */
import { useLayoutEffect, useState } from "preact/hooks";
import type { Example, ModelText } from "../api";
import { Editor } from "../editor/Editor";
import { Button } from "../parts/controls";
import { Header } from "../parts/Header";
import { Failure } from "../parts/Loaded";
import { Screens } from "../screens/Screens";
import { download } from "../util/download";
import { useLoad, useStateOf } from "../util/hooks";
import { fileName, stem } from "../util/words";
import { call } from "./client";
import { draftOf, isSame, keepDraft } from "./drafts";
import { GALLERY } from "./route";
import { SettingsView } from "./Settings";
import { useResults } from "./useResults";

export function Workspace({ example, models }: { example: Example; models: Example[] }) {
  const [model, setModel] = useState(() => draftOf(example.path) ?? example.model);
  const [isKept, setKept] = useState(true);
  const [showsText, setShowsText] = useState(true);
  const results = useResults(model, { evidence: true });
  const report = useReport(model);
  useLayoutEffect(() => void scrollTo(0, 0), []);
  function change(model: ModelText) {
    setModel(model);
    setKept(keepDraft(example.path, isSame(model, example.model) ? null : model));
  }
  return (
    <div class="workspace">
      <Header title={fileName(example.path)} home={GALLERY}>
        <Button isDisabled={isSame(model, example.model)} onClick={() => change({ ...example.model })}>
          Revert
        </Button>
        <button onClick={() => setShowsText(!showsText)}>{showsText ? "Hide editor" : "Show editor"}</button>
        <button onClick={() => download(fileName(model.name), model.text)}>Download model</button>
        <button onClick={report.toggle}>{report.isPending ? "Cancel report" : "Download report"}</button>
      </Header>
      <main>
        <section class="text" aria-label="Text" hidden={!showsText}>
          {results.about && <SettingsView model={model} about={results.about} onModel={change} />}
          <Editor model={model} about={results.about} onText={(text) => change({ ...model, text })} />
        </section>
        <section class="results" aria-label="Results">
          {!isKept && (
            <p class="notice failure" role="alert">
              The browser cannot store these edits. Download the model before you reload.
            </p>
          )}
          <Failure error={report.error} />
          <Screens model={model} results={results} example={example} models={models} />
        </section>
      </main>
    </div>
  );
}

/** Requests a report and downloads it. `toggle` starts or cancels the request. */
function useReport(model: ModelText) {
  const [tries, setTries] = useStateOf(model, 0);
  async function write(signal: AbortSignal) {
    download(`${stem(model.name)}.html`, (await call("report", { model }, signal)).html);
  }
  const { isPending, error } = useLoad(tries > 0 ? write : null, [tries]);
  return { isPending, error, toggle: () => setTries(isPending ? 0 : tries + 1) };
}
