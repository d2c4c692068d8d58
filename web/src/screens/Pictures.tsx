import { useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { SizeControl } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Figures } from "../picture/Figure";
import { useLoad } from "../util/hooks";

/** The architecture in a chosen size, and the automata. */
export function Pictures({ model, sizes }: { model: ModelText; sizes: number[] }) {
  const [size, setSize] = useState<number>();
  const drawn = useLoad((signal) => call("draw", { model, instance: { size } }, signal), [model, size], 60);
  return (
    <>
      <SizeControl sizes={sizes} size={size ?? drawn.value?.size} onSize={setSize} />
      <Loaded from={drawn} doing="Drawing">
        {({ pictures }) => <Figures pictures={pictures} />}
      </Loaded>
    </>
  );
}
