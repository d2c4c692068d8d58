/** The notices about edits that are at risk: those that cannot be stored, conflict with the file, or were discarded. */
import type { ModelText } from "../api";
import type { Edits } from "./useDraft";

export function EditNotices({ edits, original }: { edits: Edits; original: ModelText }) {
  return (
    <>
      {!edits.isStored && (
        <p class="notice failure" role="alert">
          The browser cannot store these edits. Download the model before you reload.
        </p>
      )}
      {edits.hasConflict && (
        <div class="conflict stack">
          <p class="notice failure" role="alert">
            The file has been changed by another program since you began editing. The editor and the results
            show your version. The file now contains this text:
          </p>
          <textarea readOnly aria-label="Text of the file" rows={12} value={original.text} />
          <div class="row">
            <button onClick={edits.revert}>Use the file's version</button>
            <button onClick={() => edits.setBase(original.text)}>Keep my version</button>
          </div>
        </div>
      )}
      {edits.canRestore && (
        <div class="notice row" role="status">
          Your earlier edits have been set aside.
          <button onClick={edits.restore}>Restore them</button>
          <button onClick={edits.forget}>Delete them</button>
        </div>
      )}
    </>
  );
}
