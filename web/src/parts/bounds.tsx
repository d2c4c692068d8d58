/** The controls that choose a bound for each infinite type of a model. */
import type { Overview } from "../api";
import { around, NumberChoice } from "./controls";

/** An infinite type, with its bound if that is known. */
export type Bound = Overview["bounds"][number];
/** Bounds by the name of the type, as in requests. */
export type Bounds = Record<string, number>;

/** The bound to start from if none is known. */
const DEFAULT_BOUND = 3;

/** Returns the bound of each type, or `undefined` if there are no types. The `chosen` ones take precedence. */
export function boundsOf(types: Bound[], chosen?: Bounds | null): Bounds | undefined {
  if (types.length === 0) return undefined;
  return { ...Object.fromEntries(types.map(({ name, max }) => [name, max ?? DEFAULT_BOUND])), ...chosen };
}

function labelOf({ name, is_natural, is_integer, is_length }: Bound): string {
  if (is_length) return "Sequences up to length";
  if (is_natural) return `${name} up to`;
  return is_integer ? `${name} within ±` : `Values of ${name}`;
}

interface Props {
  types: Bound[];
  chosen: Bounds | null | undefined;
  onBounds: (bounds: Bounds) => void;
}

/** One menu for each type. The server rejects a bound below an initial value, and names the least one. */
export function BoundControls({ types, chosen, onBounds }: Props) {
  const bounds = boundsOf(types, chosen);
  if (!bounds) return null;
  return (
    <>
      {types.map(({ name, is_natural, is_integer, max }, index) => (
        <NumberChoice
          label={labelOf(types[index]!)}
          value={bounds[name]!}
          among={around(Math.max(bounds[name]!, max ?? 0)).slice(is_natural || is_integer ? 0 : 1)}
          choose={(bound) => onBounds({ ...bounds, [name]: bound })}
        />
      ))}
    </>
  );
}
