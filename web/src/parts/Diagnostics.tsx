/** Errors and warnings about a text. */
import type { ModelAnswer } from "../api";
import { Prose } from "./Prose";

/** As `docs/json.md` describes it. Columns count characters, from 1. */
export type Diagnostic = {
  code: string;
  severity: "error" | "warning";
  message: string;
  help: string | null;
  source: string | null;
  line: number | null;
  column: number | null;
  end_line: number | null;
  end_column: number | null;
};

export const diagnosticsOf = (about: ModelAnswer | undefined) => (about?.diagnostics ?? []) as Diagnostic[];

export function Diagnostics({
  about,
  onPlace,
}: {
  about: ModelAnswer | undefined;
  onPlace?: (line: number, column: number) => void;
}) {
  const all = diagnosticsOf(about);
  if (all.length === 0) return null;
  return (
    <ul class="diagnostics" aria-label="Diagnostics" tabIndex={0}>
      {all.map(({ severity, code, message, help, line, column }) => (
        <li class={severity}>
          <b>
            {severity} {code}
          </b>{" "}
          {line !== null &&
            (onPlace ? (
              <button class="link" onClick={() => onPlace(line, column ?? 1)}>
                line {line}
              </button>
            ) : (
              `line ${line}:`
            ))}{" "}
          <Prose text={message} />
          {help && (
            <p class="faint">
              <Prose text={help} />
            </p>
          )}
        </li>
      ))}
    </ul>
  );
}
