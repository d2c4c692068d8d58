import { useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { type Bound, BoundControls, type Bounds } from "../parts/bounds";
import { SizeControl } from "../parts/controls";
import { Loaded } from "../parts/Loaded";
import { Figures } from "../picture/Figure";
import { useLoad, useStateOf } from "../util/hooks";

interface Props {
  model: ModelText;
  sizes: number[];
  defaultBounds: Bound[];
}

/** The architecture with a chosen size and chosen bounds, and the automata. */
export function Pictures({ model, sizes, defaultBounds }: Props) {
  const [size, setSize] = useState<number>();
  // The choice survives an edit, unless that changes the types or their default bounds.
  const [bounds, setBounds] = useStateOf<Bounds | undefined>(JSON.stringify(defaultBounds), undefined);
  const drawn = useLoad(
    (signal) => call("draw", { model, instance: { size, bounds } }, signal),
    [model, size, bounds],
    60,
  );
  return (
    <>
      <SizeControl sizes={sizes} size={size ?? drawn.value?.size} onSize={setSize} />
      {defaultBounds.length > 0 && (
        <div class="row controls">
          <BoundControls types={defaultBounds} chosen={bounds} onBounds={setBounds} />
        </div>
      )}
      <Loaded from={drawn} doing="Drawing">
        {({ pictures }) => <Figures pictures={pictures} />}
      </Loaded>
    </>
  );
}
