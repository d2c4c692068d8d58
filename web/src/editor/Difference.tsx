import { unifiedMergeView } from "@codemirror/merge";
import { EditorState } from "@codemirror/state";
import { EditorView } from "@codemirror/view";
import { useLayoutEffect, useRef } from "preact/hooks";
import { reading } from "./setup";

/** A line-by-line diff of two texts. */
export function Difference({ before, now }: { before: string; now: string }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const view = new EditorView({
      parent: box.current!,
      doc: now,
      extensions: [
        reading("Changes to the model"),
        EditorState.readOnly.of(true),
        EditorView.lineWrapping,
        unifiedMergeView({ original: before, mergeControls: false, collapseUnchanged: { margin: 2 } }),
      ],
    });
    return () => view.destroy();
  }, [before, now]);
  return <div class="code difference" ref={box} />;
}
