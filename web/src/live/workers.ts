/** Runs each call of the playground in a Web Worker. A worker that is canceled or fails is discarded. */
import type { Job, Reply } from "../worker";

/** The checker stops by itself after 20 s, and may then take 10 s to recheck what it has found. */
const MAX_MS = 35_000;
const MAX_IDLE = 3;

const idle: Worker[] = [];
let compiled: Promise<WebAssembly.Module> | undefined;

/** The module is stored compressed, because not every file host compresses. Some decompress it, though. */
async function compile(): Promise<WebAssembly.Module> {
  const response = await fetch("checker.wasm.gz").catch(() => null);
  if (!response?.ok)
    throw new Error(
      "The checker cannot be loaded. Serve this folder over HTTP, as `python3 -m http.server` does.",
    );
  const file = await response.blob();
  const isPacked = new Uint8Array(await file.slice(0, 1).arrayBuffer())[0] === 0x1f;
  const bytes = isPacked ? file.stream().pipeThrough(new DecompressionStream("gzip")) : file.stream();
  return WebAssembly.compileStreaming(
    new Response(bytes, { headers: { "Content-Type": "application/wasm" } }),
  );
}

/** Yields the lines of the response to a call. */
export async function* callWorker(
  name: string,
  request: string,
  signal: AbortSignal,
): AsyncGenerator<string> {
  const module = await (compiled ??= compile());
  signal.throwIfAborted();
  const worker = idle.pop() ?? new Worker("worker.js", { type: "module" });
  const replies: Reply[] = [];
  let [wake, isReusable] = [() => {}, false];
  function receive(reply: Reply) {
    replies.push(reply);
    wake();
  }
  const fail = (failure: string) => () => receive({ failure });
  worker.onmessage = ({ data }) => receive(data as Reply);
  worker.onerror = fail("The checker cannot be started in this browser.");
  const [cancel, timer] = [fail("Canceled."), setTimeout(fail("The time limit was reached."), MAX_MS)];
  signal.addEventListener("abort", cancel);
  worker.postMessage({ module, name, request } satisfies Job);
  try {
    for (;;) {
      if (replies.length === 0) await new Promise<void>((resolve) => (wake = resolve));
      const reply = replies.shift()!;
      if (typeof reply === "string") yield reply;
      else if ("failure" in reply) throw new Error(reply.failure);
      else return void (isReusable = reply.isReusable);
    }
  } finally {
    clearTimeout(timer);
    signal.removeEventListener("abort", cancel);
    if (isReusable && idle.length < MAX_IDLE) idle.push(worker);
    else worker.terminate();
  }
}
