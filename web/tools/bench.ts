/** Implements `web/bench`: breaks a model, fixes it with one keystroke, and times the next verdict. */
import { append, editor, see, settled } from "../tests/support/actions.ts";
import { launch } from "../tests/support/chromium.ts";
import { MODELS } from "../tests/support/models.ts";
import { serve } from "../tests/support/program.ts";

const ROUNDS = 9;

/** Measures the time from the next keystroke to the first frame with a current verdict. */
const STOPWATCH = `void (window.measured = new Promise((resolve) =>
  addEventListener("keydown", ({ timeStamp }) => requestAnimationFrame(function look() {
    if (document.querySelector("[data-verdict]")) resolve(performance.now() - timeStamp);
    else requestAnimationFrame(look);
  }), { once: true, capture: true })))`;

const [server, browser] = await Promise.all([serve(), launch()]);
console.log("| model | median ms | slowest ms |\n| --- | --- | --- |");
for (const path of ["ring.rs", ...MODELS.map((model) => model.path)]) {
  const page = await browser.newPage();
  await page.goto(`${server.address}#model=${path}`);
  await settled(page);
  const times = [];
  for (let round = 0; round < ROUNDS; round++) {
    await append(page, ")");
    await see(page, ".diagnostics .error");
    await settled(page);
    await page.evaluate(STOPWATCH);
    await editor(page).press("Backspace");
    times.push(Math.round(await page.evaluate<number>("window.measured")));
    await settled(page);
  }
  times.sort((a, b) => a - b);
  console.log(`| ${path} | ${times[ROUNDS >> 1]} | ${times.at(-1)} |`);
  await page.close();
}
await Promise.all([browser.close(), server.stop()]);
