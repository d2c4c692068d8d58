/** Which model is shown stands in the address, after `#`. */
import { useLayoutEffect, useState } from "preact/hooks";

export const GALLERY = "#gallery";

export const hrefOf = (path: string) => `#model=${encodeURIComponent(path).replaceAll("%2F", "/")}`;

/** The path of the model; null for the gallery; `first` where the address says nothing. */
export function usePath(first: string | null): string | null {
  const [hash, setHash] = useState(location.hash);
  useLayoutEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener("hashchange", follow);
    return () => removeEventListener("hashchange", follow);
  }, []);
  return hash ? new URLSearchParams(hash.slice(1)).get("model") : first;
}
