/** Routing: the URL fragment identifies the displayed model. */
import { useLayoutEffect, useState } from "preact/hooks";

export const GALLERY = "#gallery";

export const hrefOf = (path: string) => `#model=${encodeURIComponent(path).replaceAll("%2F", "/")}`;

/** Returns the path of the model, or null for the gallery. Returns `first` if the URL has no fragment. */
export function usePath(first: string | null): string | null {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return hash ? new URLSearchParams(hash.slice(1)).get("model") : first;
}
