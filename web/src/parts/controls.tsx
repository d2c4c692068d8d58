/** Buttons, sliders and menus shared by several screens. */
import type { ComponentChildren } from "preact";

/** The number of choices above the present count or bound of a type. */
const FURTHER_COUNTS = 8;

interface ButtonProps {
  onClick: () => void;
  isDisabled?: boolean;
  label?: string;
  class?: string;
  children: ComponentChildren;
}

/** A button that keeps the keyboard focus when it is disabled. */
export function Button({ onClick, isDisabled = false, label, ...rest }: ButtonProps) {
  return (
    <button
      aria-disabled={isDisabled}
      aria-label={label}
      title={label}
      onClick={() => isDisabled || onClick()}
      {...rest}
    />
  );
}

/** A slider over the sizes that have an instance. */
export function SizeControl({
  sizes,
  size,
  onSize,
}: {
  sizes: number[];
  size: number | null | undefined;
  onSize: (size: number) => void;
}) {
  if (sizes.length < 2) return null;
  const last = sizes.length - 1;
  const index = Math.max(
    0,
    sizes.findLastIndex((candidate) => candidate <= (size ?? 0)),
  );
  // There is no size while an instance loads, or if the chosen counts have none.
  const text = `size ${size ?? "–"}`;
  const choose = (index: number) => onSize(sizes[index]!);
  return (
    <div class="size controls">
      <Button label="Smaller" isDisabled={index === 0} onClick={() => choose(index - 1)}>
        −
      </Button>
      <input
        type="range"
        aria-label="Size"
        aria-valuetext={text}
        max={last}
        value={index}
        onInput={(event) => choose(event.currentTarget.valueAsNumber)}
      />
      <Button label="Larger" isDisabled={index === last} onClick={() => choose(index + 1)}>
        +
      </Button>
      <output>{text}</output>
    </div>
  );
}

interface ChoiceProps {
  label: string;
  value: number;
  among: number[];
  choose(value: number): void;
}

/** A labeled menu of numbers. */
export function NumberChoice({ label, value, among, choose }: ChoiceProps) {
  return (
    <label>
      {label}{" "}
      <select value={value} onChange={(event) => choose(Number(event.currentTarget.value))}>
        {among.map((number) => (
          <option value={number}>{number}</option>
        ))}
      </select>
    </label>
  );
}

/** The numbers from 0 to somewhat above `present`. */
export function around(present: number): number[] {
  return [...Array(present + FURTHER_COUNTS + 1).keys()];
}

/** A button that opens a local file. */
export function FileButton({ text, onFile }: { text: string; onFile: (name: string, text: string) => void }) {
  async function read(input: HTMLInputElement) {
    const file = input.files?.[0];
    if (file) onFile(file.name, await file.text());
    // Reset the input, so that the same file can be chosen again.
    input.value = "";
  }
  return (
    <label class="button">
      {text}
      <input class="unseen" type="file" onChange={(event) => read(event.currentTarget)} />
    </label>
  );
}
