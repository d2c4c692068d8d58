/** The calls of the API. A refusal is thrown; aborting a call ends its work on the server. */
import type { AskEvent, Calls, Refusal } from "../api";

const GONE = "The server does not answer. Is `paramcheck serve` still running?";

const refused = ({ message, help }: Refusal) => new Error(help ? `${message}\n${help}` : message);

function gone(): never {
  throw new Error(GONE);
}

async function post(name: keyof Calls, request: unknown, signal: AbortSignal): Promise<Response> {
  const headers = { "Content-Type": "application/json" };
  const response = await fetch(`api/v1/${name}`, {
    method: "POST",
    headers,
    body: JSON.stringify(request),
    signal,
  }).catch(gone);
  if (response.ok) return response;
  throw await response
    .json()
    .then(refused, () => new Error(`The server refuses (status ${response.status}).`));
}

export async function call<Name extends Exclude<keyof Calls, "ask">>(
  name: Name,
  request: Calls[Name]["request"],
  signal: AbortSignal,
): Promise<Calls[Name]["answer"]> {
  return (await post(name, request, signal)).json().catch(gone);
}

export type News = Exclude<AskEvent, { event: "done" }>;

/** The events of `ask` as they come; none after an abort. A stream that ends before `done` is an error. */
export async function* ask(request: Calls["ask"]["request"], signal: AbortSignal): AsyncGenerator<News> {
  let isDone = false;
  for await (const line of lines(await post("ask", request, signal))) {
    signal.throwIfAborted();
    const event = JSON.parse(line) as AskEvent | Refusal;
    if (event.event === "refusal") throw refused(event);
    if (event.event === "done") isDone = true;
    else yield event;
  }
  if (!isDone) gone();
}

async function* lines(response: Response): AsyncGenerator<string> {
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  let begun = "";
  for (;;) {
    const { done, value } = await reader.read().catch(gone);
    if (done) return;
    const pieces = value.split("\n");
    pieces[0] = begun + pieces[0];
    begun = pieces.pop()!;
    yield* pieces.filter(Boolean);
  }
}
