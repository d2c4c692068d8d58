/** Models with variables: their values and references follow the run, and their constants are optional. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import {
  append,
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
import { LONG_TIME_LIMIT, read, run, SCRATCH } from "./support/program.ts";
import { scenario, server } from "./support/session.ts";

/** A stack of at most `DEPTH` items. It overflows only if `DEPTH` is below 2. */
const STACK = `
const DEPTH = 1;
var top: Item? = none;
var height: 0..DEPTH = 0;
component Item {
  var below: Item? = none;
  var pushed: bool = false;
  var color: {red, green} = any;
}
action push(i: Item) when !i.pushed { i.pushed := true; i.below := top; top := i; height := height + 1; }
system Item, Item;
invariant flat = forall i in Item: i.below == none;
`;

const texts = (page: Page, selector: string) =>
  page.locator(`.of-architecture ${selector}`).allTextContents();
const arrows = (page: Page) => texts(page, ".reference:visible title");

scenario("the variables of a protocol follow its runs", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "stack.rws", STACK);
  await property(page, "fault", "violated").waitFor();
  assert.equal(await page.getByLabel("Parameter DEPTH").getAttribute("placeholder"), "1");
  await page.getByLabel("Parameter DEPTH").fill("2");
  await property(page, "fault", "proved").waitFor();

  await open(page, "flat", "violated");
  assert.deepEqual(await texts(page, ".shared .state"), ["none", "0"]);
  assert.deepEqual(await arrows(page), []);
  await slider(page, "Step").press("End");
  await see(page, ".player", "step 2 of 2");
  assert.deepEqual(await texts(page, ".shared .is-changed .state"), ["Item#2", "2"]);
  assert.deepEqual(await arrows(page), ["top", "Item#2.below"]);
  assert.equal(await count(page, ".of-architecture .component.is-witness"), 1);
  await see(page, ".violation", "Witnesses: i = Item#2.");
  await shoot(page, "protocol-violated");

  await press(page, "Open in simulator");
  await press(page, "Restart");
  for (const color of ["green", "red"]) {
    await see(page, ".choices", "Choose an initial value");
    await page.locator(".choices li button", { hasText: color }).click();
    await settled(page);
  }
  await page.locator("[data-key=component-0]").first().click();
  await see(page, ".last-step", "push(Item#1)");
  assert.deepEqual(await texts(page, "[data-key=component-0] .state"), ["none", "true", "green"]);
  assert.deepEqual(await arrows(page), ["top"]);
  await shoot(page, "protocol-simulator");

  await show(page, "Cross-check");
  await see(page, ".notice", "No result contradicts another.");
});

scenario("a Cubicle file can be simulated, and a report shows the variables of a run", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "checkout.cub", read("tests/cases/rewriting/cubicle/checkout.cub"));
  await see(page, ".of-architecture .value");
  await show(page, "Simulate");
  await press(page, "Random walk");
  await see(page, ".of-architecture .is-changed");

  const report = join(SCRATCH, "mcs.html");
  run("report", ...LONG_TIME_LIMIT, "tests/cases/rewriting/variables/mcs-no-wait.rws", "--output", report);
  await page.goto(pathToFileURL(report).href);
  await see(page, ".evidence .of-chart");
  await slider(page, "Step").press("End");
  await see(page, ".violation", "Runtime error");
  assert.deepEqual(await arrows(page), ["tail", "Thread#2.before"]);
  await shoot(page, "protocol-report");
});

/** Three replicas, whose steps change several variables with long values. */
const REPLICAS = `
type Version ordered;
var committed: Version? = none;
component Replica {
  var stored: Version? = none;
  var acked: bool = false;
}
action write(v: Version) when committed == none { committed := v; }
action apply(r: Replica) when committed != none { r.stored := committed; r.acked := true; }
system many Replica;
error three = exists a, b, c in Replica: a != b & b != c & a != c & a.acked & b.acked & c.acked;
`;

scenario("a small counterexample is shown without anything cut off", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "replicas.rws", REPLICAS);
  await open(page, "three", "violated");
  await see(page, ".last-step", "committed: none");
  for (const selector of [".of-chart .paper", ".status h2"]) {
    const hidden = await page.locator(selector).evaluate((box) => box.scrollWidth - box.clientWidth);
    assert.equal(hidden, 0, selector);
  }
});

/** No prover handles the product of sizes, and the search ends before the 22 nodes of the counterexample. */
const CROWD = `
param T;
assume T <= 1;
type Note = {src: Node};
var net: set of Note = {};
component Node { }
action send(n: Node) when net == {} { net += {src: n}; }
system many Node;
invariant quiet = net == {} | T == 0 | #Node * #Node < 70 * 70;
`;

scenario("an unknown property is checked at a fixed size with one click", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "crowd.rws", CROWD);
  await open(page, "quiet", "unknown");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size", "quiet holds, for all instances with 42 Node");

  await page.locator(".fixed-size .row select").first().selectOption("70");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size", "quiet fails with 70 Node and T = 1");
  await slider(page, "Step").press("End");
  await see(page, ".fixed-size .shared .is-changed", "{{src: Node#1}}");
  await shoot(page, "protocol-fixed-size");

  await page.locator(".fixed-size .row select").first().selectOption("3");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size", "quiet holds, for all instances with 3 Node and all T with T <= 1");
});

scenario("independent types get a size each", async (page) => {
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "pairs.rws",
    "component A { } component B { } system many A, many B; var on: bool = false;" +
      " action go() { on := true; } invariant few = !on | #A * #B < 10000;",
  );
  await open(page, "few", "unknown");
  await page.locator(".fixed-size .row select").first().selectOption("3");
  await page.locator(".fixed-size .row select").last().selectOption("2");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size", "few holds, for all instances with 3 A and 2 B");
  await shoot(page, "protocol-sizes-per-type");
});

scenario("the simulator and the pictures have a number for each independent type", async (page) => {
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "library.rws",
    "component Lock { } component Reader { var reads: bool = false; } component Writer { }" +
      " system Lock, many Reader, many Writer; action turn(r: Reader) { r.reads := !r.reads; }",
  );
  const menu = (type: string) => page.getByRole("combobox", { name: type });
  for (const screen of ["Simulate", "Pictures"]) {
    await show(page, screen);
    await menu("Writer").selectOption("1");
    await menu("Reader").selectOption("2");
    await settled(page);
    // The size includes the components that have no variables.
    await see(page, ".size output", "size 4");
    assert.equal(await menu("Lock").count(), 0);
    await shoot(page, `protocol-counts-${screen.toLowerCase()}`);

    await menu("Reader").selectOption("0");
    await see(page, ".failure", "no instance with 0 Reader and 1 Writer");
    await see(page, ".size output", "size –");
    await menu("Reader").selectOption("3");
    await see(page, ".size output", "size 5");
  }
});

scenario("infinite types get a bound each", async (page) => {
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "terms.rws",
    "type Term: nat; component Node { var now: Term = 0; var log: seq of Term = []; } system many Node;" +
      " action go(n: Node) when n.now < 2 { n.log += n.now; n.now += 1; } final when true;" +
      " invariant few = forall n in Node: n.now == 0 | #Node * #Node < 10000;",
  );
  await open(page, "few", "unknown");
  await page.locator(".fixed-size .row select").first().selectOption("2");
  await page.getByLabel("Term up to").selectOption("4");
  await page.getByLabel("Sequences up to length").selectOption("2");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size [role=status]", "few holds");
  await see(page, ".fixed-size [role=status]", "Term up to 4 and sequences up to length 2");
  await shoot(page, "protocol-bounds");
});

/** Each node counts from 4 to 6, and then it is stuck. */
const TERMS = `
type Term: nat;
var seen[Term]: bool = false;
var log: seq of bool = [];
component Node { var now: Term = 4; }
action go(n: Node) when n.now < 6 { seen[n.now] := true; n.now += 1; }
system many Node;
`;

scenario("the simulator and the pictures have a bound for each type", async (page) => {
  const bound = page.getByLabel("Term up to");
  await page.goto(server.address);
  await upload(page, "Open a file", "terms.rws", TERMS);

  // A counterexample has its own bounds.
  await open(page, "deadlock", "violated");
  await press(page, "Open in simulator");
  await see(page, ".choices h3", /^No step is enabled$/);
  assert.ok(Number(await bound.inputValue()) >= 6);

  await bound.selectOption("3");
  await see(page, ".failure", /is below an initial value\s+give a bound from 4/);
  await bound.selectOption("5");
  await see(page, ".choices h3", "Choose a step");
  await press(page, "Larger");
  await press(page, "Restart");
  await press(page, "Random walk");
  await see(page, ".player", "step 2 of 2");
  await see(page, ".choices h3", "No step is enabled within the bounds");
  assert.equal(await bound.inputValue(), "5");
  await shoot(page, "protocol-simulator-bounds");

  await show(page, "Pictures");
  assert.equal(await bound.inputValue(), "7");
  await bound.selectOption("8");
  await see(page, ".of-architecture", "seen[8]");
  await shoot(page, "protocol-pictures-bounds");
});

scenario("a model without components has only bounds", async (page) => {
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "far.rws",
    "var x: nat = 0; action go() { x += 1; } invariant low = x < 1000000000;",
  );
  await open(page, "low", "unknown");
  await page.getByLabel("nat up to").selectOption("5");
  await press(page, "Check a fixed size");
  await see(page, ".fixed-size [role=status]", "nat up to 5");

  await show(page, "Simulate");
  await page.getByLabel("nat up to").selectOption("6");
  await settled(page);
  await press(page, "Random walk");
  await see(page, ".player", "step 6 of 6");
});

scenario("an unknown liveness result shows a step that may repeat, and a next step", async (page) => {
  await page.goto(server.address);
  const guide = read("docs/guides/liveness-proofs.md").toString();
  const model = guide.split("Save this as `lookup.rws`:\n\n```rws\n")[1]?.split("```")[0] ?? "";
  await upload(page, "Open a file", "lookup.rws", model);
  await open(page, "found", "unknown");
  await see(page, ".evidence", "may repeat forever");
  await see(page, ".induction h3", "Reachable state");
  await see(page, ".induction li", "hop()");
  await see(page, ".evidence", "set of components");
  await shoot(page, "protocol-liveness-gap");
});

/** The number of lit nodes is a multiple of three, which no inferred lemma can say. */
const THREES = `component Node { var lit: bool = false; } var alone: bool = false; system many Node;
def are_alike(a, b, c: Node) = a != b & b != c & a != c & a.lit == b.lit & b.lit == c.lit;
action flip(a, b, c: Node) when are_alike(a, b, c) { a.lit := !a.lit; b.lit := !b.lit; c.lit := !c.lit; }
action answer() when count(j in Node: j.lit) == 1 { alone := true; }
invariant fresh = !alone;`;

scenario("a counterexample to induction is a table", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "threes.rws", THREES);
  await open(page, "fresh", "unknown");
  await see(page, ".induction th", "Node#1");
  await see(page, ".induction mark", "false → true");
  await see(page, ".induction li", "answer()");
  await see(page, ".failing pre", "fails");
  await shoot(page, "protocol-induction");
});

/** Ends each check after its first event of this kind, so that a test does not race with the proofs. */
const cutAfter = (page: Page, kind: string) =>
  page.route("**/check", async (route) => {
    const response = await route.fetch({ timeout: 0 });
    const events = (await response.text()).split("\n");
    const early = events.slice(0, 1 + events.findIndex((event) => event.includes(`"event":"${kind}"`)));
    await route.fulfill({ response, body: [...early, '{"event":"done"}', ""].join("\n") });
  });

scenario("a violated invariant names its false conjunct", async (page) => {
  await page.goto(server.address);
  const text = `${STACK} def fresh(i: Item) = !i.pushed; invariant new_items = height <= 1 & forall i in Item: i.below == none & fresh(i);`;
  await upload(page, "Open a file", "stack.rws", text);
  await open(page, "new_items", "violated");
  await see(page, ".violation", "!i.pushed in fresh is false. Witnesses: i = Item#");
});

scenario("a counterexample to induction is shown before the verdict", async (page) => {
  await cutAfter(page, "interim");
  await page.goto(server.address);
  await upload(page, "Open a file", "store.rws", read("tests/cases/rewriting/relational/shard-pull.rws"));
  const header = page
    .locator(".property h2 button", { hasText: "counterexample to induction: a step violates" })
    .first();
  if ((await header.getAttribute("aria-expanded")) !== "true") await header.click();
  await see(page, ".induction mark", "→");
  await see(page, ".failing pre", "fails");
  await shoot(page, "protocol-early-induction");
});

scenario("a parameter has a field, which may stay empty", async (page) => {
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "quota.rws",
    "param MAX; assume MAX <= 2; component P { states a, b; init a; final *; a -> b when #b < MAX; }" +
      " system many P; invariant alone = #b <= 1;",
  );
  await property(page, "alone", "violated").waitFor();
  assert.equal(await page.getByLabel("Parameter MAX").getAttribute("placeholder"), "any");
  await page.getByLabel("Parameter MAX").fill("1");
  await property(page, "alone", "proved").waitFor();
});

scenario("after a limit, the proposed size follows the size that the verdict cites", async (page) => {
  // A check that reaches its time limit proposes no instance. Hiding the proposal does not depend on timing.
  await page.route("**/check", async (route) => {
    const response = await route.fetch({ timeout: 0 });
    await route.fulfill({ response, body: (await response.text()).replaceAll('"next-', '"hidden-') });
  });
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "pods.rws",
    "var now: nat = 0; component Pod { } system many Pod; action go() when now < 2 { now += 1; }" +
      " final when true; invariant few = now == 0 | #Pod * #Pod < 10000;",
  );
  await open(page, "few", "unknown");
  const cited = (await property(page, "few", "unknown").textContent())?.match(/up to (\d+) Pod/)?.[1];
  assert.equal(Number(await page.getByLabel("Components").inputValue()), Number(cited) + 1);
});

/** The nodes take part in descending order. The action is below the editor's first screen. */
const RALLY = `
var hits: 0..14 = 0;
component Node { }
system Node, Node, Node;
${"\n".repeat(80)}
action hit(c, b, a: Node) when a left of b & b left of c & hits < 14 { hits += 1; }
invariant short = hits < 14;
`;

const isInWindow = (page: Page, selector: string) =>
  page.locator(selector).evaluate((element) => {
    const { top, bottom } = element.getBoundingClientRect();
    return top >= 0 && bottom <= innerHeight;
  });

scenario("the window and the editor follow a run, whose lifelines are in order", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "rally.rws", RALLY);
  await open(page, "short", "violated");
  const lifelines = await page.locator(".of-chart .life > title").allTextContents();
  assert.deepEqual(lifelines, ["shared", "Node#1", "Node#2", "Node#3"]);
  assert.equal(await isInWindow(page, ".of-chart"), false);

  await press(page, "Play");
  await see(page, ".player", "step 14 of 14");
  assert.ok(await isInWindow(page, ".of-chart .is-lit"));
  assert.ok(await isInWindow(page, ".player"));
  await see(page, ".current-step", "action hit");
  assert.ok(await isInWindow(page, ".current-step"));
  await shoot(page, "protocol-playing");

  await show(page, "Pictures");
  await until(async () => (await count(page, ".current-step")) === 0);
});

scenario("a proof by the types is shown first", async (page) => {
  await cutAfter(page, "verdict");
  await page.goto(server.address);
  await upload(
    page,
    "Open a file",
    "flags.rws",
    "component P { var up: bool = false; } system many P; action flip(p: P) { p.up := !p.up; }",
  );
  await property(page, "fault", "proved").waitFor();
});

scenario("an inferred invariant can be pasted into the model", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "network.rws", read("examples/variables/network.rws"));
  await open(page, "once", "proved");
  const declaration = await page
    .locator(".evidence .remark", { hasText: /why\d+ =/ })
    .first()
    .innerText();
  await append(page, declaration);
  await property(page, declaration.split(" ")[1]!, "proved").waitFor();
});

scenario("the server uses an installed Z3", async (page) => {
  await page.goto(server.address);
  await upload(page, "Open a file", "bank.rws", read("examples/variables/bank.rws"));
  await property(page, "safe", "proved").waitFor();
});
