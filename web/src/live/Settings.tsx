import type { Model, ModelAnswer } from "../api";

/** What a model needs beside its text: the values of parameters, and the schedule. */
export function Settings({
  model,
  about,
  onModel,
}: {
  model: Model;
  about: ModelAnswer;
  onModel: (model: Model) => void;
}) {
  if (about.language === "rewriting" || about.language === "rcheck") return null;
  const values = new Map(about.parameters.map((name) => [name, ""]));
  // A value whose parameter has left the text keeps its field, so that it can be cleared.
  for (const pair of model.parameters ?? []) {
    const [name = "", ...value] = pair.split("=");
    values.set(name, value.join("="));
  }
  function set(name: string, value: string) {
    const given = [...new Map(values).set(name, value.trim())].filter(([, value]) => value);
    onModel({ ...model, parameters: given.map((pair) => pair.join("=")) });
  }
  return (
    <div class="row settings">
      {[...values].map(([name, value]) => (
        <label key={name}>
          <code>{name}</code> ={" "}
          <input
            aria-label={`Parameter ${name}`}
            size={4}
            value={value}
            onInput={(event) => set(name, event.currentTarget.value)}
          />
        </label>
      ))}
      <label>
        Schedule{" "}
        <select
          value={model.schedule ?? "any"}
          onChange={(event) =>
            onModel({ ...model, schedule: event.currentTarget.value as Model["schedule"] })
          }
        >
          <option value="any">any order</option>
          <option value="round-robin">round robin</option>
        </select>
      </label>
    </div>
  );
}
