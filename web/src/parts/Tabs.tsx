import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";

interface Props<Name> {
  label: string;
  names: Name[];
  chosen: Name;
  onChoose: (name: Name) => void;
  children: ComponentChildren;
}

/** Tabs with ARIA keyboard navigation, and the panel of the selected tab. */
export function Tabs<Name extends string>({ label, names, chosen, onChoose, children }: Props<Name>) {
  const id = useId();
  const at = names.indexOf(chosen);
  function onKeyDown(event: KeyboardEvent) {
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: -1 }[event.key];
    if (to === undefined || event.altKey) return;
    event.preventDefault();
    const index = (to + names.length) % names.length;
    onChoose(names[index]!);
    document.getElementById(`${id}-${index}`)?.focus();
  }
  return (
    <div class="tabs">
      <div role="tablist" aria-label={label} onKeyDown={onKeyDown}>
        {names.map((name, index) => (
          <button
            key={name}
            role="tab"
            id={`${id}-${index}`}
            aria-selected={index === at}
            aria-controls={id}
            tabIndex={index === at ? 0 : -1}
            onClick={() => onChoose(name)}
          >
            {name}
          </button>
        ))}
      </div>
      <div role="tabpanel" class="stack" id={id} aria-labelledby={`${id}-${at}`}>
        {children}
      </div>
    </div>
  );
}
