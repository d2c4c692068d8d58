/** The view of one model: the editor on one side, the results on the other. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Example, ModelText } from "../api";
import { Editor } from "../editor/Editor";
import { Button } from "../parts/controls";
import { Header } from "../parts/Header";
import { Failure } from "../parts/Loaded";
import { StepLine } from "../run/line";
import { Screens } from "../screens/Screens";
import { download } from "../util/download";
import { useLoad, useStateOf } from "../util/hooks";
import { fileName, stem } from "../util/words";
import { call } from "./client";
import { hasSameText, isSame } from "./drafts";
import { EditNotices } from "./EditNotices";
import { linkTo } from "./link";
import { GALLERY } from "./route";
import { SettingsView } from "./Settings";
import { IS_PLAYGROUND } from "./transport";
import { useDraft } from "./useDraft";
import { useResults } from "./useResults";

interface Props {
  example: Example;
  /** Receives the current text of the model's file. It is absent if the model has no file. */
  onFileText?: (text: string) => void;
}

export function Workspace({ example, onFileText }: Props) {
  const edits = useDraft(example);
  const { model, change } = edits;
  const [showsText, setShowsText] = useState(true);
  const [stepLine, setStepLine] = useState<number | null>(null);
  const results = useResults(model, { evidence: true });
  const report = useReport(model);
  useLayoutEffect(() => void scrollTo(0, 0), []);
  const [failure, setFailure] = useStateOf<Error | undefined>(model, undefined);
  const [link, setLink] = useStateOf<string | null>(model, null);
  const isSaving = useRef(false);
  /** Ignores the second click of a double click, whose request would conflict with the first. */
  function saveOnce() {
    if (isSaving.current) return;
    isSaving.current = true;
    save()
      .catch(setFailure)
      .finally(() => (isSaving.current = false));
  }
  async function save() {
    const { signal } = new AbortController();
    const before = example.model.text;
    try {
      const { text } = await call("save", { path: example.path, before, text: model.text }, signal);
      edits.setBase(text);
      onFileText?.(text);
    } catch (error) {
      // If the file has changed, the user has to see its new text to decide which version to keep.
      const { models } = await call("gallery", {}, signal);
      const text = models.find(({ path }) => path === example.path)?.model.text;
      if (text === undefined || text === before) throw error;
      onFileText?.(text);
    }
  }
  async function share() {
    const address = await linkTo(model);
    setLink(address);
    // The link is also shown, in case the browser denies access to the clipboard.
    await navigator.clipboard?.writeText(address).catch(() => {});
  }
  return (
    <div class="workspace">
      <Header title={fileName(example.path)} home={GALLERY}>
        {onFileText && (
          <Button
            class="primary"
            isDisabled={edits.hasConflict || hasSameText(model, example.model)}
            onClick={saveOnce}
          >
            Save
          </Button>
        )}
        {IS_PLAYGROUND && <button onClick={share}>Copy link</button>}
        <Button isDisabled={isSame(model, example.model)} onClick={edits.revert}>
          Revert
        </Button>
        <button onClick={() => setShowsText(!showsText)}>{showsText ? "Hide editor" : "Show editor"}</button>
        <button onClick={() => download(fileName(model.name), model.text)}>Download model</button>
        <button onClick={report.toggle}>{report.isPending ? "Cancel report" : "Download report"}</button>
      </Header>
      <main>
        <section class="text" aria-label="Text" hidden={!showsText}>
          {results.about && <SettingsView model={model} about={results.about} onModel={change} />}
          <Editor
            model={model}
            about={results.about}
            stepLine={stepLine}
            onText={(text) => change({ ...model, text })}
          />
        </section>
        <section class="results" aria-label="Results">
          <EditNotices edits={edits} original={example.model} />
          <Failure error={failure ?? report.error} />
          {link && (
            <label class="notice row">
              This link contains the model:
              <input readOnly value={link} onFocus={(event) => event.currentTarget.select()} />
            </label>
          )}
          <StepLine.Provider value={setStepLine}>
            <Screens model={model} results={results} />
          </StepLine.Provider>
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
