/** The controls that choose the number of components of each type. */
import { around, NumberChoice } from "./controls";

/** Numbers of components by the name of the type, as in requests. */
export type Counts = Record<string, number>;

interface Props {
  /** The numbers in the instance that is shown. */
  shown: Counts | undefined;
  /** The numbers that the user has chosen. They take precedence, and may have no instance. */
  chosen: Counts | null | undefined;
  onCounts: (counts: Counts) => void;
}

/** One menu for each independent type. With only one such type, the total size is all there is to choose. */
export function CountControls({ shown, chosen, onCounts }: Props) {
  const counts = chosen ?? shown ?? {};
  if (Object.keys(counts).length < 2) return null;
  return (
    <>
      {Object.entries(counts).map(([type, count]) => (
        <NumberChoice
          label={type}
          value={count}
          among={around(count)}
          choose={(count) => onCounts({ ...counts, [type]: count })}
        />
      ))}
    </>
  );
}
