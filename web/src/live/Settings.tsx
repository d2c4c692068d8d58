import { useState } from "preact/hooks";
import type { Fairness, ModelText, Overview, Schedule, Settings } from "../api";

const AS_WRITTEN = "as-written";
const FAIRNESS: Fairness[] = ["none", "weak", "strong"];

/** Returns a copy of `values` with `name` set to `value`, or removed if `value` is undefined. */
function withValue<T>(values: Record<string, T>, name: string, value: T | undefined): Record<string, T> {
  const { [name]: _, ...others } = values;
  return value === undefined ? others : { ...others, [name]: value };
}

/** Returns the parameters that have no value yet. */
export const missingParameters = (model: ModelText, about: Overview) =>
  about.parameters.filter(
    (name) => !(name in about.constants) && model.settings?.parameters?.[name] === undefined,
  );

interface Props {
  model: ModelText;
  about: Overview;
  onModel: (model: ModelText) => void;
}

/** The parameters, constants, schedule, fairness and language options of a model. */
export function SettingsView({ model, about, onModel }: Props) {
  const { parameters = {}, options = {}, schedule = "any", fairness } = model.settings ?? {};
  const set = (change: Settings) => onModel({ ...model, settings: { ...model.settings, ...change } });
  // A parameter deleted from the model keeps its field, so that its value can be cleared.
  const names = new Set([...about.parameters, ...Object.keys(about.constants), ...Object.keys(parameters)]);
  const missing = missingParameters(model, about);
  return (
    <div class="row settings">
      {[...names].map((name) => (
        <label key={name}>
          <code>{name}</code> ={" "}
          <NumberField
            name={name}
            value={parameters[name]}
            isMissing={missing.includes(name)}
            placeholder={about.constants[name] === null ? "any" : about.constants[name]?.toString()}
            onValue={(value) => set({ parameters: withValue(parameters, name, value) })}
          />
          {missing.includes(name) && <b class="violation"> ← enter a value</b>}
        </label>
      ))}
      <Menu
        label="Schedule"
        values={about.schedules}
        value={schedule}
        onValue={(value) => set({ schedule: value as Schedule })}
      />
      <Menu
        label="Fairness"
        values={[AS_WRITTEN, ...FAIRNESS]}
        value={fairness ?? AS_WRITTEN}
        onValue={(value) => set({ fairness: value === AS_WRITTEN ? null : (value as Fairness) })}
      />
      {about.options.map(({ name, help, values }) => {
        const choices = values.length > 0 ? values : ["false", "true"];
        return (
          <Menu
            label={name}
            title={help}
            values={choices}
            value={options[name] ?? choices[0]!}
            onValue={(value) =>
              set({ options: withValue(options, name, value === choices[0] ? undefined : value) })
            }
          />
        );
      })}
    </div>
  );
}

interface NumberFieldProps {
  name: string;
  value: number | undefined;
  isMissing: boolean;
  placeholder: string | undefined;
  onValue: (value: number | undefined) => void;
}

/** A field for an integer. Other text stays as it was typed, is marked, and counts as no value. */
function NumberField({ name, value, isMissing, placeholder, onValue }: NumberFieldProps) {
  const [typed, setTyped] = useState("");
  const integerOf = (text: string) =>
    text !== "" && Number.isSafeInteger(Number(text)) ? Number(text) : undefined;
  // The value may also change elsewhere, as by Revert.
  const text = integerOf(typed) === value ? typed : String(value ?? "");
  const isInvalid = text !== "" && value === undefined;
  return (
    <>
      <input
        aria-label={`Parameter ${name}`}
        type="number"
        aria-invalid={isMissing || isInvalid}
        placeholder={placeholder}
        value={text}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value);
          onValue(integerOf(currentTarget.value));
        }}
      />
      {isInvalid && <b class="violation"> ← not an integer, so it is ignored</b>}
    </>
  );
}

interface MenuProps {
  label: string;
  title?: string;
  values: string[];
  value: string;
  onValue: (value: string) => void;
}

function Menu({ label, title, values, value, onValue }: MenuProps) {
  if (values.length < 2) return null;
  return (
    <label title={title}>
      {label}{" "}
      <select value={value} onChange={(event) => onValue(event.currentTarget.value)}>
        {values.map((value) => (
          <option value={value}>{value}</option>
        ))}
      </select>
    </label>
  );
}
