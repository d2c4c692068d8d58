import { useEffect, useState } from "preact/hooks";

// Kept outside the views, for some of them come into being only when printing has begun.
let isPrinting = false;
const views = new Set<(isPrinting: boolean) => void>();

for (const event of ["beforeprint", "afterprint"]) {
  addEventListener(event, () => {
    isPrinting = event === "beforeprint";
    views.forEach((tell) => tell(isPrinting));
  });
}

/** Whether the page is being laid out for paper. */
export function usePrinting(): boolean {
  const [, tell] = useState(isPrinting);
  useEffect(() => {
    views.add(tell);
    return () => views.delete(tell);
  }, []);
  return isPrinting;
}
