import { setDiagnostics } from "@codemirror/lint";
import { Compartment } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { ModelText, Overview } from "../api";
import { Diagnostics, diagnosticsOf } from "../parts/Diagnostics";
import { highlighting, offset, reading, underlines, writing } from "./setup";

const language = new Compartment();
/** Can be switched off: many models have drawings in their comments. */
const wrapping = new Compartment();

/** The text of a model, with its diagnostics in it and below it. */
export function Editor({
  model,
  about,
  onText,
}: {
  model: ModelText;
  about: Overview | undefined;
  onText: (text: string) => void;
}) {
  const box = useRef<HTMLDivElement>(null);
  // The text that the editor has, and whom to tell of the next.
  const latest = useRef({ text: model.text, onText }).current;
  latest.onText = onText;
  const view = useMemo(() => {
    const listener = EditorView.updateListener.of(({ docChanged, state, transactions }) => {
      if (!docChanged || transactions.some((one) => one.isUserEvent("revert"))) return;
      latest.text = state.doc.toString();
      latest.onText(latest.text);
    });
    return new EditorView({
      doc: model.text,
      extensions: [
        reading("Model"),
        writing,
        language.of([]),
        wrapping.of(EditorView.lineWrapping),
        listener,
      ],
    });
  }, []);

  useLayoutEffect(() => {
    box.current?.append(view.dom);
    return () => view.destroy();
  }, []);
  useLayoutEffect(() => {
    if (model.text === latest.text) return;
    latest.text = model.text;
    view.dispatch({
      changes: { from: 0, to: view.state.doc.length, insert: model.text },
      userEvent: "revert",
    });
  }, [model.text]);
  useLayoutEffect(() => {
    if (about) view.dispatch({ effects: language.reconfigure(highlighting(about.language)) });
  }, [about?.language]);
  useLayoutEffect(() => {
    const own = diagnosticsOf(about).filter(({ source }) => source === model.name);
    view.dispatch(setDiagnostics(view.state, underlines(view.state.doc, own)));
    // Their list takes room from the text, and must not hide the line that is being typed.
    if (own.length > 0 && view.hasFocus) view.dispatch({ scrollIntoView: true });
  }, [about]);

  function wrap(isOn: boolean) {
    view.dispatch({ effects: wrapping.reconfigure(isOn ? EditorView.lineWrapping : []) });
  }
  function goTo(line: number, column: number) {
    view.dispatch({ selection: { anchor: offset(view.state.doc, line, column) }, scrollIntoView: true });
    view.focus();
  }
  return (
    <>
      <div class="code editor" ref={box} />
      <div aria-live="polite">
        <Diagnostics about={about} onPlace={goTo} />
      </div>
      <label class="wrapping row tight faint small">
        <input type="checkbox" defaultChecked onChange={(event) => wrap(event.currentTarget.checked)} />
        Wrap long lines
      </label>
    </>
  );
}
