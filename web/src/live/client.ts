/** The API client. A rejection is thrown as an error. Aborting a call stops its work on the server. */
import type { StreamEvent, Calls, Rejection } from "../api";

const UNREACHABLE = "The server is not responding. Is `paramcheck serve` still running?";

const toError = ({ message, help }: Rejection) => new Error(help ? `${message}\n${help}` : message);

function throwUnreachable(): never {
  throw new Error(UNREACHABLE);
}

async function post(name: keyof Calls, request: unknown, signal: AbortSignal): Promise<Response> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`api/v1/${name}`, {
    method: "POST",
    headers,
    body: JSON.stringify(request),
    signal,
  }).catch(throwUnreachable);
  if (response.ok) return response;
  throw await response
    .json()
    .then(toError, () => new Error(`The server rejected the request (status ${response.status}).`));
}

export async function call<Name extends Exclude<keyof Calls, "check">>(
  name: Name,
  request: Calls[Name]["request"],
  signal: AbortSignal,
): Promise<Calls[Name]["response"]> {
  return (await post(name, request, signal)).json().catch(throwUnreachable);
}

export type Update = Exclude<StreamEvent, { event: "done" }>;

/** Yields the events of `check` until aborted. A stream that ends before `done` is an error. */
export async function* check(
  request: Calls["check"]["request"],
  signal: AbortSignal,
): AsyncGenerator<Update> {
  let isDone = false;
  for await (const line of lines(await post("check", request, signal))) {
    signal.throwIfAborted();
    const event = JSON.parse(line) as StreamEvent | Rejection;
    if (event.event === "rejection") throw toError(event);
    if (event.event === "done") isDone = true;
    else yield event;
  }
  if (!isDone) throwUnreachable();
}

async function* lines(response: Response): AsyncGenerator<string> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let begun = "";
  for (;;) {
    const { done, value } = await reader.read().catch(throwUnreachable);
    if (done) return;
    const pieces = value.split("\n");
    pieces[0] = begun + pieces[0];
    begun = pieces.pop()!;
    yield* pieces.filter(Boolean);
  }
}
