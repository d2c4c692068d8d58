import { useEffect, useState } from "preact/hooks";

// Module-level state, because some views are mounted only after printing has started.
let isPrinting = false;
const views = new Set<(isPrinting: boolean) => void>();

for (const event of ["beforeprint", "afterprint"]) {
  addEventListener(event, () => {
    isPrinting = event === "beforeprint";
    views.forEach((notify) => notify(isPrinting));
  });
}

/** Whether the page is being laid out for printing. */
export function usePrinting(): boolean {
  const [, notify] = useState(isPrinting);
  useEffect(() => {
    views.add(notify);
    return () => views.delete(notify);
  }, []);
  return isPrinting;
}
