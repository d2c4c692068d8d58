/** The program under test: `$PARAMCHECK`, or else the output of `cargo build`. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const PROGRAM = resolve(ROOT, process.env.PARAMCHECK ?? "target/debug/paramcheck");

/** A temporary folder that is removed when the tests end. */
export const SCRATCH = mkdtempSync(join(tmpdir(), "paramcheck-web-"));
process.on("exit", () => rmSync(SCRATCH, { recursive: true, force: true }));

/** A long time limit, so that no verdict depends on the machine's speed and no search times out. */
export const LONG_TIME_LIMIT = ["--time-limit", "3600"];

export const read = (path: string) => readFileSync(resolve(ROOT, path), "utf8");

/** Runs a command and returns its output. Accepts any verdict, but throws on an error. */
export function run(...words: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(PROGRAM, words, { cwd: ROOT, encoding: "utf8" });
  if (![0, 1, 3].includes(status ?? -1)) throw error ?? new Error(`paramcheck ${words.join(" ")}: ${stderr}`);
  return stdout;
}

export async function serve(words: string[] = [], env = process.env) {
  const child = spawn(PROGRAM, ["serve", "--port", "0", ...LONG_TIME_LIMIT, ...words], {
    cwd: ROOT,
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  process.on("exit", () => child.kill());
  let errors = "";
  child.stderr.on("data", (text) => (errors += text));
  const closed = once(child, "close");
  const [address]: unknown[] = await Promise.race([once(createInterface(child.stdout), "line"), closed]);
  if (typeof address !== "string") throw new Error(`the server did not start: ${errors}`);
  return {
    address,
    /** Counts the server's child processes, excluding zombies. */
    children(): number {
      const { stdout, error } = spawnSync("pgrep", ["--runstates", "D,R,S,T", "-P", String(child.pid)], {
        encoding: "utf8",
      });
      if (error) throw error;
      return stdout.split("\n").filter(Boolean).length;
    },
    async stop() {
      child.kill();
      await closed;
    },
  };
}
