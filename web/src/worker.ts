/** The entry point of the playground's workers. `src/main.rs` has the other side of `respond`. */

export interface Job {
  module: WebAssembly.Module;
  name: string;
  request: string;
}

/** A line of the response, or its end. */
export type Reply = string | { failure: string } | { isReusable: boolean };

/** The module that wasm-bindgen generates. */
interface Checker {
  default(source: { module_or_path: WebAssembly.Module }): Promise<{ memory: WebAssembly.Memory }>;
  respond(name: string, request: string): void;
}

/** The memory of a WebAssembly module never shrinks, so a worker that has used more is replaced. */
const MAX_KEPT_BYTES = 192 << 20;

onmessage = async ({ data: { module, name, request } }: MessageEvent<Job>) => {
  const reply = (reply: Reply) => postMessage(reply);
  try {
    const checker = (await import(new URL("checker.js", location.href).href)) as Checker;
    const { memory } = await checker.default({ module_or_path: module });
    checker.respond(name, request);
    reply({ isReusable: memory.buffer.byteLength <= MAX_KEPT_BYTES });
  } catch (error) {
    // A panic has already been reported. Any other trap is an allocation that failed.
    const isMemory = error instanceof WebAssembly.RuntimeError || error instanceof RangeError;
    reply({
      failure: isMemory
        ? "The memory limit of the playground was reached. The command line has higher limits."
        : `The checker failed: ${String(error)}`,
    });
  }
};
