/** CodeMirror's extensions, and places of the program as offsets of its documents. */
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

/** Tab is not bound: it leaves the editor, as everywhere on the page. */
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
    startState: () => ({ isInComment: false }),
    token(stream, state) {
      const { kind, end } = token(language, stream.string, stream.pos, state);
      stream.pos = end;
      return kind;
    },
    languageData: { commentTokens: { line: language === "labs" ? "#" : "//" } },
  });

/** The program counts characters, CodeMirror units of UTF-16. */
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
