/** Nothing is cut off or repeated, on a desktop or on a phone, whatever fonts are installed. */
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import {
  audit,
  count,
  open,
  press,
  property,
  see,
  settled,
  shoot,
  show,
  slider,
  until,
  upload,
} from "./support/actions.ts";
import { scenario, server, visit } from "./support/session.ts";

/** Components without links, with records, references, a set and a large array. */
const SCHEDULER = `
type Object = {bound: bool, node: Node?};
var ready: set of Node = any;
var log[0..11]: bool = false;
component Pod { var stored: Object = {bound: false, node: none}; }
component Node { }
component Controller { var cache[Pod]: Object = {bound: false, node: none}; }
system Pod, Pod, Node, Node, Node, Controller;
init forall n in Node: n in ready;
action bind(p: Pod, n: Node) when n in ready { p.stored := {bound: true, node: n}; log[3] := true; }
action watch(c: Controller, p: Pod) { c.cache[p] := p.stored; }
invariant unaware = forall c in Controller: forall p in Pod: !c.cache[p].bound;
`;

/** Asserts that no picture or table scrolls sideways, and that each text is inside its picture and its row. */
async function assertFits(page: Page, name: string) {
  for (const width of [390, 1440]) {
    await page.setViewportSize({ width, height: 1600 });
    await shoot(page, `${name}-${width}`);
    const scrolling = await page
      .locator(".paper, .table, .conjuncts")
      .evaluateAll((boxes) =>
        boxes.filter((box) => box.scrollWidth > box.clientWidth).map((box) => box.ariaLabel),
      );
    const protruding = await page.locator(".paper text").evaluateAll((texts) =>
      texts.flatMap((text) => {
        const frame = text.closest(".value")?.querySelector("rect") ?? text.closest("svg")!;
        return text.getBoundingClientRect().right > frame.getBoundingClientRect().right
          ? [text.textContent]
          : [];
      }),
    );
    assert.deepEqual([...scrolling, ...protruding], [], `${name} at ${width} px`);
  }
}

scenario("the formula and the path automata follow the property and the size", async (page) => {
  await visit(page, "ring.rs");
  await show(page, "Formula");
  await see(page, ".conjuncts dt", "deadlock");
  await see(page, ".conjuncts dd", "initially marked trap");
  await see(page, ".paper", "last in Ring.1");
  await see(page, ".paper", "last is Node#5");
  await assertFits(page, "formula");

  await page.getByRole("combobox", { name: "Property" }).selectOption("two_tokens");
  await until(async () => (await count(page, ".conjuncts dt:has-text('deadlock')")) === 0);
  await slider(page, "Size").press("ArrowRight");
  await see(page, ".paper", "last is Node#6");
  await page.getByText("Definitions").click();
  await see(page, "pre.wsks", "trap_invariant");
  await settled(page);
  await audit(page, "formula");

  // On a phone, the automata are stacked instead of being shrunk.
  await page.setViewportSize({ width: 390, height: 850 });
  await until(async () => Number(await page.locator(".paper svg").first().getAttribute("width")) < 450);
});

scenario("verdicts, invariants and the cross-check fit", async (page) => {
  await visit(page, "ring.rs");
  const card = await property(page, "deadlock", "proved").locator(".about").innerText();
  assert.match(card, /^deadlock\s+Unreachable, for all sizes/);
  await open(page, "two_tokens", "proved");
  await see(page, ".set svg");
  await assertFits(page, "invariant");
  const text = await page.locator(".set .lead").first().boundingBox();
  assert.equal(text!.width, (await page.locator(".set").first().boundingBox())!.width);

  await show(page, "Cross-check");
  await see(page, "th", "emulation");
  await assertFits(page, "crosscheck");
});

scenario("a run with records and arrays fits, also in a wide font", async (page) => {
  await page.goto(server.address);
  await page.evaluate(
    `document.styleSheets[0].insertRule('.paper svg { font-family: "DejaVu Sans", Verdana, sans-serif }')`,
  );
  await upload(page, "Open a file", "scheduler.rws", SCHEDULER);
  await open(page, "unaware", "violated");
  await see(page, ".of-chart");
  await assertFits(page, "records");
  await press(page, "Open in simulator");
  await assertFits(page, "records-simulator");

  await see(page, "tr.changed", /cache\[Pod#\d\]\{bound: true, node: Node#\d\}/);
  assert.equal(await count(page, "th:has-text('log[')"), 1);
  await press(page, "Show 12 unchanged array elements");
  assert.equal(await count(page, "th:has-text('log[')"), 12);

  const tops = await page
    .locator(".of-architecture .component > rect")
    .evaluateAll((boxes) => boxes.map((box) => box.getAttribute("y")));
  assert.deepEqual(
    tops.map((top) => [...new Set(tops)].indexOf(top)),
    [0, 0, 1, 1, 1, 2],
    "one row per type",
  );

  await show(page, "Formula");
  await see(page, "h3", "Path automata");
  await assertFits(page, "records-formula");
});
