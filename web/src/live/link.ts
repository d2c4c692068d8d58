/** Links that carry a model in their fragment, which a browser never sends to a server. */
import type { ModelText } from "../api";

const PREFIX = "#text=";
/** A short link could otherwise expand until the tab crashes. */
const MAX_BYTES = 16 << 20;

export const carriesModel = (hash: string) => hash.startsWith(PREFIX);

export async function linkTo(model: ModelText): Promise<string> {
  const packed = new Blob([JSON.stringify(model)]).stream().pipeThrough(new CompressionStream("deflate"));
  const bytes = new Uint8Array(await new Response(packed).arrayBuffer());
  const code = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  return new URL(PREFIX + code.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", ""), location.href)
    .href;
}

/** Returns the model in a fragment. Throws an error if it is damaged. */
export async function modelOf(hash: string): Promise<ModelText> {
  try {
    const code = atob(hash.slice(PREFIX.length).replaceAll("-", "+").replaceAll("_", "/"));
    let length = 0;
    const limit = new TransformStream<Uint8Array, Uint8Array>({
      transform: (chunk, next) => ((length += chunk.length) > MAX_BYTES ? next.error() : next.enqueue(chunk)),
    });
    const packed = new Blob([Uint8Array.from(code, (letter) => letter.charCodeAt(0))]).stream();
    const unpacked = packed.pipeThrough(new DecompressionStream("deflate")).pipeThrough(limit);
    const model = (await new Response(unpacked).json()) as ModelText;
    if (typeof model.name === "string" && typeof model.text === "string") return model;
  } catch {
    // Every kind of damage gets the same message.
  }
  throw new Error("This link is damaged. It may have been cut off.");
}
