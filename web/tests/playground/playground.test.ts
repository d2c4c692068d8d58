/** Tests the folder that `web/playground` builds, behind a plain file host. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { after } from "node:test";
import { gunzipSync } from "node:zlib";
import type { Page } from "playwright-core";
import type { Gallery, StreamEvent } from "../../src/api.ts";
import type { Reply } from "../../src/worker.ts";
import {
  append,
  button,
  editor,
  open,
  press,
  property,
  see,
  shoot,
  until,
  upload,
} from "../support/actions.ts";
import { ENDLESS, MODELS } from "../support/models.ts";
import { ROOT, SCRATCH, serve } from "../support/program.ts";
import { scenario } from "../support/session.ts";

const TYPES: Record<string, string> = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

// The playground cannot start Z3, so the native program must not find it either.
const server = await serve([], { ...process.env, PATH: SCRATCH });
after(() => server.stop());

const requests: string[] = [];
const host = createServer((request, response) => {
  requests.push(`${request.method} ${request.url}`);
  readFile(join(ROOT, "target/book", request.url!)).then(
    (file) =>
      response.setHeader("Content-Type", TYPES[extname(request.url!)] ?? "application/gzip").end(file),
    () => response.writeHead(404).end(),
  );
}).listen(0, "127.0.0.1");
await once(host, "listening");
after(() => void host.close());
const address = `http://127.0.0.1:${(host.address() as AddressInfo).port}/playground/index.html`;

scenario("each language gets a proof and a counterexample, from static files alone", async (page) => {
  await page.goto(address);
  await see(page, ".card:has(img):has(.proved)");
  await shoot(page, "playground");
  for (const { path, proved, violated } of MODELS) {
    await page.goto(`${address}#model=${path}`);
    await open(page, proved, "proved");
    await open(page, violated, "violated");
    await see(page, ".of-chart svg");
    await press(page, "Open in simulator");
    await press(page, "Undo");
    await see(page, ".choices li button");
  }
  assert.deepEqual(
    requests.filter((request) => !/^GET \/playground\/[\w.]+$/.test(request)),
    [],
  );
});

scenario("a link carries the model", async (page) => {
  await page.goto(`${address}#model=ring.rs`);
  await append(page, "error one = #busy >= 1; // ünïcode ✓");
  await button(page, "Copy link").click();
  const link = await page.getByLabel("This link contains the model").inputValue();
  const other = await page.context().newPage();
  await other.goto(link);
  await property(other, "one", "violated").waitFor();
  assert.match(await editor(other).innerText(), /ünïcode ✓/);
  await other.goto(link.slice(0, -20));
  await see(other, "[role=alert]", "This link is damaged");
});

scenario("stopping a search replaces its worker, and the page goes on", async (page) => {
  await page.goto(`${address}#gallery`);
  await upload(page, "Open a file", "endless.labs", ENDLESS);
  await see(page, "h2 button", "Meet");
  let closed = 0;
  page.workers().forEach((worker) => worker.on("close", () => (closed += 1)));
  await button(page, "Stop").click();
  await until(() => closed > 0);
  await page.goto(`${address}#model=ring.rs`);
  await property(page, "two_tokens", "proved").waitFor();
});

/** The offset of the section of a WebAssembly module that has the limits of its memory. */
function memorySection(module: Buffer): number {
  let offset = 8;
  while (module[offset++] !== 5) {
    let size = 0;
    for (let shift = 0, byte = 0x80; byte & 0x80; shift += 7)
      size |= ((byte = module[offset++]!) & 0x7f) << shift;
    offset += size;
  }
  return offset;
}

scenario("running out of memory is reported, and the page goes on", async (page) => {
  // A checker whose memory cannot grow beyond 64 MiB simulates a large model. The ring needs 51 MiB, because the
  // stack takes 16 MiB, and each SAT solver reserves 4 MiB.
  const checker = gunzipSync(await readFile(join(ROOT, "target/book/playground/checker.wasm.gz")));
  const pages = (count: number) => Buffer.from([0x80, 0x80 | ((count >> 7) & 0x7f), count >> 14]);
  pages(1024).copy(checker, checker.indexOf(pages(16384), memorySection(checker)));
  await page.route("**/checker.wasm.gz", (route) => route.fulfill({ body: checker }));
  await page.goto(`${address}#gallery`);
  // The states are large and cheap to check, and the ranges of the values do not decide the property.
  const wide = ENDLESS.replace("Mixer: 12", "Mixer: 200").replace(
    /Meet = [^}]*/,
    "Wide = always exists Mixer a, x of a != 100 ",
  );
  await upload(page, "Open a file", "wide.labs", wide);
  await see(page, "main", /memory limit/);
  await page.goto(`${address}#model=ring.rs`);
  await property(page, "two_tokens", "proved").waitFor();
});

/** Returns the lines that a new worker responds with. */
const inWorker = (page: Page, name: string, request: unknown) =>
  page.evaluate(
    async ([name, request]) => {
      const shared = window as unknown as { module?: WebAssembly.Module };
      const bytes = async () =>
        (await fetch("checker.wasm.gz")).body!.pipeThrough(new DecompressionStream("gzip"));
      const module = (shared.module ??= await WebAssembly.compile(
        await new Response(await bytes()).arrayBuffer(),
      ));
      const [worker, lines] = [new Worker("worker.js", { type: "module" }), [] as string[]];
      worker.postMessage({ module, name, request });
      await new Promise((resolve) => {
        worker.onmessage = ({ data }: MessageEvent<Reply>) =>
          typeof data === "string" ? lines.push(data) : resolve(0);
      });
      worker.terminate();
      return lines;
    },
    [name, JSON.stringify(request)],
  );

function verdicts(lines: string[]) {
  const events = lines.filter(Boolean).map((line) => JSON.parse(line) as StreamEvent);
  const results = events.flatMap((event) => (event.event === "verdict" ? event.outcome.result : []));
  // A time limit depends on the machine.
  const isLate = (result: (typeof results)[number]) =>
    result.verdict === "unknown" && result.unknown.reason === "time-limit";
  return new Map(results.map((result) => [result.property, isLate(result) ? "late" : result.verdict]));
}

scenario("every example has the same verdicts as natively", async (page) => {
  await page.goto(`${address}#text=`);
  await page.evaluate("window.__name = (value) => value");
  const { models } = JSON.parse((await inWorker(page, "gallery", {}))[0]!) as Gallery;
  assert.ok(models.length > 100);
  const differences: string[] = [];
  for (const { path, model } of models) {
    const request = { model, evidence: false, time_limit: 5 };
    const response = await fetch(`${server.address}api/v1/check`, {
      method: "POST",
      body: JSON.stringify(request),
    });
    const [native, own] = [
      verdicts((await response.text()).split("\n")),
      verdicts(await inWorker(page, "check", request)),
    ];
    for (const [name, verdict] of native)
      if (own.get(name) !== verdict && ![verdict, own.get(name)].includes("late"))
        differences.push(`${path}: ${name} is ${own.get(name)}, not ${verdict}`);
  }
  assert.deepEqual(differences, []);
});
