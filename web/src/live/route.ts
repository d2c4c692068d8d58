/** Routing: the URL fragment identifies the displayed model. */
import { useLayoutEffect, useState } from "preact/hooks";

export const GALLERY = "#gallery";

export const hrefOf = (path: string) => `#model=${encodeURIComponent(path).replaceAll("%2F", "/")}`;

/** Returns the path of the model in a fragment, or null for the gallery. */
export const pathOf = (hash: string) => new URLSearchParams(hash.slice(1)).get("model");

export function useHash(): string {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return hash;
}
