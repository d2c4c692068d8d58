/** Real answers of every call fit `docs/api.schema.json`. */
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { gunzipSync } from "node:zlib";
import { Ajv } from "ajv";
import type { Calls } from "../src/api";
import { MODELS } from "./support/models";
import { read, serve } from "./support/program";

const server = await serve();
after(() => server.stop());

const ajv = new Ajv({ allowUnionTypes: true }).addSchema(JSON.parse(read("docs/api.schema.json")), "api");
const fits = (definition: string, value: unknown) =>
  assert.ok(ajv.validate(`api#/definitions/${definition}`, value), `${definition}: ${ajv.errorsText()}`);

const post = (name: string, request: unknown) =>
  fetch(`${server.address}api/v1/${name}`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(request),
  });

/** The lines of the answer, each checked. */
async function call<Name extends keyof Calls>(name: Name, request: Calls[Name]["request"]) {
  fits(`Calls/properties/${name}/properties/request`, request);
  const response = await post(name, request);
  const text = await response.text();
  assert.ok(response.ok, `${name}: ${text}`);
  const lines = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Calls[Name]["answer"]);
  for (const line of lines) fits(`Calls/properties/${name}/properties/answer`, line);
  return lines;
}

const example = (name: string) => ({ name, text: read(`examples/${name}`) });

for (const { language, path } of MODELS) {
  test(`answers about ${language}`, async () => {
    const model = example(path);
    assert.equal((await call("model", { model }))[0]?.language, language);
    assert.equal((await call("model", { model: { ...model, text: ")" } }))[0]?.system, null);
    assert.equal((await call("ask", { model })).at(-1)?.event, "done");
    await call("draw", { model });
    await call("step", { model, random: { steps: 3, seed: 1 } });
    await call("crosscheck", { model, max_size: 6 });
  });
}

test("the gallery, a growth, proofs, certificates and a report", async () => {
  const model = example("ring.rs");
  await call("gallery", {});
  await call("grow", { model, tree: { rule: null, children: [] } });
  const found = (await call("ask", { model })).find((line) => line.event === "evidence");
  assert.ok(found?.evidence.verdict === "proved" && found.evidence.certificate);
  await call("proof", { model, question: found.id, instance: { size: 5 } });
  await call("certify", { model, certificate: found.evidence.certificate });
  const [report] = await call("report", { model });
  const data = /<script id="data"[^>]*>([^<]*)/.exec(report!.html)![1]!;
  fits("Report", JSON.parse(gunzipSync(Buffer.from(data, "base64")).toString()));
});

test("the candidate of an open error comes before its advice", async () => {
  const all = await call("ask", { model: example("unknown/votes.rs"), questions: ["mixed"] });
  const [early, late] = all.slice(-3);
  assert.ok(
    early?.event === "candidate" && late?.event === "evidence" && late.evidence.verdict === "unknown",
  );
  assert.deepEqual(early.candidate, late.evidence.candidate);
});

test("a refusal", async () => {
  const response = await post("step", { model: example("ring.rs"), choices: [99] });
  assert.ok(!response.ok);
  fits("Refusal", await response.json());
});
