import { useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { SizeControl } from "../parts/controls";
import { CrosscheckTable } from "../parts/CrosscheckTable";
import { Loaded, Waiting } from "../parts/Loaded";
import { useLoad } from "../util/hooks";

/** The number of sizes explored by default. */
const SIZES = 4;

/** Compares the verdicts with an independent method. */
export function Crosscheck({ model, sizes }: { model: ModelText; sizes: number[] }) {
  const [chosen, setSize] = useState<number>();
  const size = chosen ?? sizes.slice(0, SIZES).at(-1);
  const table = useLoad(
    (signal) => call("crosscheck", { model, max_size: size }, signal),
    [model, size],
    150,
  );
  return (
    <>
      <p class="faint">
        {sizes.length > 0
          ? "Each verdict is compared with an exhaustive exploration of all instances up to this size, by each engine below."
          : "Each verdict is checked against the reference semantics of the language."}
      </p>
      <SizeControl sizes={sizes} size={size} onSize={setSize} />
      {table.isPending ? (
        <Waiting text="Searching" />
      ) : (
        <Loaded from={table} doing="Searching">
          {(crosscheck) => <CrosscheckTable crosscheck={crosscheck} />}
        </Loaded>
      )}
    </>
  );
}
