import { useState } from "preact/hooks";
import type { Model } from "../api";
import { call } from "../live/client";
import { SizeControl } from "../parts/controls";
import { CrosscheckTable } from "../parts/CrosscheckTable";
import { Loaded, Waiting } from "../parts/Loaded";
import { useLoad } from "../util/hooks";

/** How many sizes are searched at first. */
const SIZES = 4;

/** The verdicts, tried in other ways. */
export function Crosscheck({ model, sizes }: { model: Model; sizes: number[] }) {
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
          ? "Each verdict beside a search of the instances, one by one, up to this size."
          : "Each verdict beside other ways to decide it."}
      </p>
      <SizeControl sizes={sizes} size={size} onSize={setSize} />
      {table.isPending ? (
        <Waiting text="Searching" />
      ) : (
        <Loaded from={table} doing="Searching">
          {(answer) => <CrosscheckTable answer={answer} />}
        </Loaded>
      )}
    </>
  );
}
