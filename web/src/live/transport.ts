/** The two ways to reach the checker: the server of `paramcheck serve`, or the workers of the playground. */
import type { Calls, Rejection } from "../api";
import { callWorker } from "./workers";

/** Whether the page runs without a server. `web/playground` marks the document. */
export const IS_PLAYGROUND = "playground" in document.documentElement.dataset;

/** Yields the lines of the response to a call. Aborting it stops the work. */
export const respond = (name: keyof Calls, request: string, signal: AbortSignal): AsyncGenerator<string> =>
  IS_PLAYGROUND ? callWorker(name, request, signal) : callServer(name, request, signal);

export const toError = ({ message, help }: Rejection) => new Error(help ? `${message}\n${help}` : message);

export function throwUnreachable(): never {
  throw new Error("The server is not responding. Is `paramcheck serve` still running?");
}

async function* callServer(name: string, body: string, signal: AbortSignal): AsyncGenerator<string> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`api/v1/${name}`, { method: "POST", headers, body, signal }).catch(
    throwUnreachable,
  );
  if (!response.ok)
    throw await response
      .json()
      .then(toError, () => new Error(`The server rejected the request (status ${response.status}).`));
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let begun = "";
  for (;;) {
    const { done, value } = await reader.read().catch(throwUnreachable);
    if (done) return yield* [begun].filter(Boolean);
    const pieces = value.split("\n");
    pieces[0] = begun + pieces[0];
    begun = pieces.pop()!;
    yield* pieces.filter(Boolean);
  }
}
