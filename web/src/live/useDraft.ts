/** The edits to one model. They are stored on every change, and never dropped without a way back. */
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import type { Example, ModelText } from "../api";
import {
  type Draft,
  discardedOf,
  draftOf,
  hasSameText,
  isBasedOn,
  isSame,
  keepDiscarded,
  keepDraft,
  rebased,
} from "./drafts";

export interface Edits {
  /** The model as the editor shows it. */
  model: ModelText;
  /** Whether the edits will survive a reload. */
  isStored: boolean;
  /** Whether both the editor's text and the file have changed, in different ways. */
  hasConflict: boolean;
  /** Whether there are discarded edits to restore. */
  canRestore: boolean;
  change: (model: ModelText) => void;
  /** Declares that the edits continue from this text of the file. */
  setBase: (text: string) => void;
  /** Returns to the original model, and sets the edits aside. */
  revert: () => void;
  /** Brings back the discarded edits, and sets the current ones aside instead. */
  restore: () => void;
  /** Deletes the discarded edits. */
  forget: () => void;
}

/** `original` follows the model's file, if it has one. */
export function useDraft(example: Example): Edits {
  const { path, model: original } = example;
  const unedited = { model: original, base: original.text };
  const [held, setHeld] = useState(() => draftOf(example) ?? unedited);
  const [discarded, setDiscarded] = useState(() => discardedOf(path));
  const [isStored, setStored] = useState(true);
  const draft = useMemo(() => rebased(held, original), [held, original]);

  useLayoutEffect(() => {
    const hasDraft = keepDraft(path, isSame(draft.model, original) ? null : draft);
    const hasDiscarded = keepDiscarded(path, discarded);
    setStored(hasDraft && hasDiscarded);
  }, [draft, discarded]);

  /** The draft, if its text exists nowhere else. */
  const unsaved: Draft | null = hasSameText(draft.model, original) ? null : draft;
  return {
    model: draft.model,
    isStored,
    hasConflict: !isBasedOn(draft, original),
    canRestore: discarded !== null,
    change: (model) => setHeld({ model, base: draft.base }),
    // The user may have typed since the caller obtained this function.
    setBase: (base) => setHeld((latest) => ({ ...latest, base })),
    revert: () => {
      setDiscarded(unsaved ?? discarded);
      setHeld(unedited);
    },
    restore: () => {
      setDiscarded(unsaved);
      setHeld(discarded ?? draft);
    },
    forget: () => setDiscarded(null),
  };
}
