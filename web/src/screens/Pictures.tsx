import { useState } from "preact/hooks";
import type { ModelText } from "../api";
import { call } from "../live/client";
import { type Bound, BoundControls, type Bounds } from "../parts/bounds";
import { SizeControl } from "../parts/controls";
import { CountControls, type Counts } from "../parts/counts";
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
  const [chosenSize, setSize] = useState<number>();
  // An edit may remove the chosen size.
  const size = sizes.find((size) => size === chosenSize);
  // These do not survive an edit, which may rename the types.
  const [counts, setCounts] = useStateOf<Counts | undefined>(model, undefined);
  // The choice survives an edit, unless that changes the types or their default bounds.
  const [bounds, setBounds] = useStateOf<Bounds | undefined>(JSON.stringify(defaultBounds), undefined);
  const drawn = useLoad(
    (signal) => call("draw", { model, instance: { size, counts, bounds } }, signal),
    [model, size, counts, bounds],
    60,
  );
  function chooseSize(size: number) {
    setSize(size);
    setCounts(undefined);
  }
  return (
    <>
      <SizeControl
        sizes={sizes}
        size={(counts ? undefined : size) ?? drawn.value?.size}
        onSize={chooseSize}
      />
      <div class="row controls">
        <CountControls shown={drawn.value?.counts} chosen={counts} onCounts={setCounts} />
        <BoundControls types={defaultBounds} chosen={bounds} onBounds={setBounds} />
      </div>
      <Loaded from={drawn} doing="Drawing">
        {({ pictures }) => <Figures pictures={pictures} />}
      </Loaded>
    </>
  );
}
