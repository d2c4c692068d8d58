/** CodeMirror extensions, and the conversion of source positions to document offsets. */
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { bracketMatching, indentUnit, StreamLanguage, syntaxHighlighting } from "@codemirror/language";
import { lintKeymap, type Diagnostic as Underline } from "@codemirror/lint";
import { highlightSelectionMatches, searchKeymap } from "@codemirror/search";
import type { Extension, Text } from "@codemirror/state";
import {
  EditorView,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
} from "@codemirror/view";
import { classHighlighter } from "@lezer/highlight";
import type { DiagnosticReport as Diagnostic } from "../api";
import { token } from "../syntax/tokens";

export const reading = (label: string): Extension => [
  lineNumbers(),
  highlightSpecialChars(),
  syntaxHighlighting(classHighlighter),
  EditorView.contentAttributes.of({ "aria-label": label, tabindex: "0" }),
];

/** Tab is not bound, so it moves the focus out of the editor, as it does elsewhere on the page. */
export const writing: Extension = [
  history(),
  bracketMatching(),
  highlightActiveLineGutter(),
  highlightSelectionMatches(),
  indentUnit.of("    "),
  keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap, ...lintKeymap]),
];

export const highlighting = (language: string): Extension =>
  StreamLanguage.define({
    startState: () => ({ openComments: 0 }),
    token(stream, state) {
      const { kind, end } = token(language, stream.string, stream.pos, state);
      stream.pos = end;
      return kind;
    },
    languageData: {
      commentTokens:
        language === "cubicle"
          ? { block: { open: "(*", close: "*)" } }
          : { line: language === "labs" ? "#" : "//" },
    },
  });

/** Converts a position to an offset. paramcheck counts characters; CodeMirror counts UTF-16 code units. */
export function offset(doc: Text, line: number, column: number): number {
  if (line > doc.lines) return doc.length;
  const { from, text } = doc.line(line);
  return from + [...text].slice(0, column - 1).join("").length;
}

export function underlines(doc: Text, diagnostics: Diagnostic[]): Underline[] {
  return diagnostics.flatMap(({ line, column, end_line, end_column, severity, message, help }) => {
    if (line === undefined || column === undefined) return [];
    const [from, to] = [offset(doc, line, column), offset(doc, end_line ?? line, end_column ?? column)];
    return {
      from,
      to,
      severity: severity === "error" ? "error" : "warning",
      message: help ? `${message}\n${help}` : message,
    };
  });
}
