/**
 * The API of `paramcheck serve`, version 1. `docs/api.schema.json` is made from this file.
 *
 * A call is `POST api/v1/NAME` with one JSON value. Nothing is kept between calls: each brings its model.
 * The shapes are the same for every language, so the page needs to know none.
 */

/** A value as `--json`, `--trace` or `--certificate` write it: see `docs/json.md`. */
export type Document = { [name: string]: unknown };

export type Language = "rewriting" | "ccs" | "choreography" | "labs" | "rcheck";
export type Verdict = "proved" | "violated" | "unknown";

export interface Model {
  /** The name of its file. The ending decides the language; no file is opened. */
  name: string;
  text: string;
  /** Of LAbS: the values of parameters, as in `n=3`. */
  parameters?: string[];
  /** Of LAbS and processes: who acts next. */
  schedule?: "any" | "round-robin";
}

/** An instance of a rewriting system. Without a member: a small one that shows the shape. */
export interface Selection {
  /** The most even of this size; where there is none, of the next larger size that has one. */
  size?: number;
  /** A rewriting tree, as in `Ring.1(Chain.1)`. */
  tree?: string;
}

/** Why a call has no answer. It comes with a status of 400 or more, or as the last event of a stream. */
export interface Refusal {
  event: "refusal";
  message: string;
  help: string | null;
}

export interface Picture {
  kind: "architecture" | "automata" | "chart" | "tree" | "proof" | "limit";
  title: string;
  /** Groups that can be pointed at have `data-key`: keys with spaces between them. */
  svg: string | null;
  /** Why there is no `svg`. */
  missing: string | null;
}

export interface Question {
  /** What names it in other calls. No other question of the model has it. */
  id: string;
  name: string;
  /** As the language calls it: `error`, `live`, `check`, `property`, `spec`. */
  kind: string;
  formula: string;
  /** What holds if it is proved, with formulas between backquotes. Of an error: that it never happens. */
  claim: string;
  /** Where it stands, from 1. */
  line: number | null;
}

export interface ModelAnswer {
  language: Language;
  /** As in `--json`. */
  diagnostics: Document[];
  /** The name of the system; null where the text has errors. Then there are no questions and no pictures. */
  system: string | null;
  /** Of LAbS: the names of the parameters that need a value, also where they have none yet. */
  parameters: string[];
  questions: Question[];
  /** Sizes that have an instance, ascending, as far as they can be drawn. Empty for a system of one size. */
  sizes: number[];
  /** The most telling first. */
  pictures: Picture[];
}

/** A row of the table of a state: a component, or a variable or the location of an agent. */
export interface Cell {
  /** Whose it is: `Phil#1`. */
  owner: string;
  /** The variable; null for the state or location. */
  variable: string | null;
  /** The owner's box in the architecture. Its `rect` takes `fill`, its `text.state` takes `text`. */
  key: string | null;
}

export interface Value {
  text: string;
  fill: string | null;
  /** The keys in the automata at which the owner stands. */
  locations: string[];
}

export interface Step {
  /** What is done; after ` — `, if that is there, what comes of it. */
  text: string;
  /** What it lights: the interaction and its participants, edges of automata. */
  keys: string[];
  /** Where a click chooses it: the interaction in the architecture, an edge of an automaton. */
  handles: string[];
  /** Where it stands in the model, from 1. */
  line: number | null;
}

/** A step and where it leads. In a chart, step K (from 1) has the key `step-K`. */
export interface Frame {
  step: Step;
  /** `cell` is an index of `cells`. */
  changes: { cell: number; value: Value }[];
  /** What holds after it and should not. */
  wrong: string[];
}

/** A run: pictures that are drawn once, and what each step changes in them. */
export interface Run {
  /** The rewriting tree, for a rewriting system. */
  instance: string | null;
  pictures: Picture[];
  cells: Cell[];
  /** One for each cell. */
  start: Value[];
  /** What holds at the start and should not. */
  wrong: string[];
  frames: Frame[];
  /** Of a lasso: the last step leads back to where this many steps led. */
  loop_start: number | null;
  /** The keys of the components that make the error true at the end; in a lasso, who waits in vain. */
  culprits: string[];
  /** The `choices` of `step` that take these steps, one for each frame; null where the simulator can't. */
  choices: number[] | null;
  /** The file for `paramcheck replay`; of a process, for `paramcheck draw --trace`. */
  trace: Document | null;
}

export interface Proof {
  instance: string | null;
  size: number | null;
  /** Sets have the same order and meaning in every size. */
  sets: {
    kind: string;
    summary: string;
    /** The same of the first few families like it, whose sets are among the members. */
    alike: string[];
    because: string;
    /** Its members in this instance, the first few: the places in words, and coloured in. */
    members: { places: string[]; picture: Picture }[];
  }[];
  /** What else it rests on, and why this excludes the error: a sentence each. */
  remarks: string[];
  /** Where there are no sets, as for a live property: the instance that the remarks speak of. */
  pictures: Picture[];
}

export interface Candidate {
  instance: string;
  /** In both pictures the components that differ are pointed out. */
  picture: Picture;
  nearest: Picture | null;
  differences: { component: string; candidate: string; reachable: string }[];
}

export type Evidence =
  | { verdict: "violated"; run: Run | null }
  | { verdict: "proved"; proof: Proof | null; certificate: string | null; checked: string }
  | { verdict: "unknown"; candidate: Candidate | null; pictures: Picture[]; advice: Advice[] };

export interface Advice {
  text: string;
  command: string | null;
}

export interface Answer {
  id: string;
  verdict: Verdict;
  /** One line: `for every size, by a trap`. */
  summary: string;
  /** What the command line prints. */
  text: string;
  time_ms: number;
  /** As in `--json`. */
  result: Document;
}

/** A line of the answer to `ask`. `model` comes first and has no pictures; `done` or `refusal` comes last. */
export type AskEvent =
  | { event: "model"; model: ModelAnswer }
  | { event: "progress"; id: string; text: string }
  | { event: "verdict"; answer: Answer }
  | { event: "candidate"; id: string; candidate: Candidate }
  | { event: "evidence"; id: string; evidence: Evidence }
  | { event: "done" }
  | Refusal;

export interface StepAnswer {
  run: Run;
  /** The first of the steps that are enabled at its end. A choice is an index of all of them. */
  enabled: Step[];
  enabled_count: number;
}

/** A node of a rewriting tree that is being grown. `rule` is null where it is still open. */
export interface Growth {
  rule: string | null;
  children: Growth[];
}

export interface GrownNode {
  predicate: string;
  rule: string | null;
  /** The rules of the predicate. `calls` is how many children a node with that rule has. */
  rules: { name: string; text: string; calls: number }[];
  children: GrownNode[];
  /** The keys of the components that it makes. */
  keys: string[];
}

export interface GrowAnswer {
  root: GrownNode;
  is_complete: boolean;
  /** The instance in which each open node is finished in the smallest way. */
  instance: string;
  size: number;
  /** The keys of the components that only this finishing adds. */
  pending: string[];
  pictures: Picture[];
}

export interface CrosscheckAnswer {
  /** A heading for each cell of a row: sizes, or for a system of one size the ways to decide. */
  columns: string[];
  rows: {
    name: string;
    verdict: Verdict;
    agrees: boolean;
    cells: { verdict: Verdict | null; text: string }[];
  }[];
  result: Document | null;
}

export interface Example {
  /** Below the folder, with `/`. */
  path: string;
  topic: string;
  description: string;
  model: Model;
}

/** What is served: the examples, a folder, or one file. */
export interface Gallery {
  title: string;
  models: Example[];
  /** The path to open at once. */
  open: string | null;
  /** Models to begin with, as `paramcheck new` writes them. */
  templates: Example[];
  /** Files that could not be read, and why. */
  skipped: string[];
}

export interface Calls {
  gallery: { request: Record<string, never>; answer: Gallery };
  model: { request: { model: Model }; answer: ModelAnswer };
  ask: {
    /** By default all questions, with evidence. `time_limit` (seconds for each) can only lower the server's. */
    request: { model: Model; questions?: string[]; evidence?: boolean; time_limit?: number };
    answer: AskEvent;
  };
  proof: { request: { model: Model; question: string; instance?: Selection }; answer: Proof };
  certify: {
    request: { model: Model; certificate: string };
    answer: { accepted: boolean; text: string; result: Document | null };
  };
  draw: {
    request: { model: Model; instance?: Selection };
    answer: { instance: string | null; size: number | null; pictures: Picture[] };
  };
  step: {
    /** The steps of `trace`, or `choices`; then up to `random.steps` more. */
    request: {
      model: Model;
      instance?: Selection;
      choices?: number[];
      trace?: Document;
      random?: { steps: number; seed: number };
    };
    answer: StepAnswer;
  };
  grow: { request: { model: Model; tree: Growth }; answer: GrowAnswer };
  crosscheck: { request: { model: Model; max_size?: number }; answer: CrosscheckAnswer };
  report: { request: { model: Model }; answer: { html: string } };
}

/** One model in a report: the answers that the page would ask for. */
export interface Reported {
  example: Example;
  about: ModelAnswer;
  /** `sizes` is the proof again in larger instances, ascending. */
  answers: { answer: Answer; evidence: Evidence; sizes: Proof[] }[];
  crosscheck: CrosscheckAnswer | null;
}

/** A model on the first page of a site. */
export interface Card {
  path: string;
  topic: string;
  description: string;
  href: string;
  picture: Picture | null;
  verdicts: { name: string; verdict: Verdict }[];
}

/** What `paramcheck report` puts into `<script id="data" type="text/plain">`, by gzip and base64. */
export interface Report {
  title: string;
  version: string;
  models: Reported[];
  cards: Card[];
  /** In a site: the way back to the first page. */
  home: string | null;
}
