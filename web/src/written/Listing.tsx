import type { ModelText } from "../api";
import { token } from "../syntax/tokens";
import { download } from "../util/download";
import { fileName } from "../util/words";

/** A read-only listing of a model, with highlighting and line numbers. */
export function Listing({ model, language }: { model: ModelText; language: string }) {
  const state = { openComments: 0 };
  const lines = model.text
    .trimEnd()
    .split(/\r?\n/)
    .map((line) => {
      const pieces = [];
      for (let at = 0; at < line.length;) {
        const { kind, end } = token(language, line, at, state);
        const text = line.slice(at, end);
        pieces.push(kind ? <span class={`tok-${kind}`}>{text}</span> : text);
        at = end;
      }
      return (
        <span class="line">
          {pieces}
          {"\n"}
        </span>
      );
    });
  return (
    <>
      <pre class="listing" tabIndex={0}>
        {lines}
      </pre>
      <div class="row controls">
        <button onClick={() => download(fileName(model.name), model.text)}>Download model</button>
      </div>
    </>
  );
}
