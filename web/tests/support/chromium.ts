import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

/** Starts the chromium of the PATH. Without one the tests fail: they are never skipped. */
export function launch() {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const paths = folders.flatMap((folder) => [join(folder, "chromium"), join(folder, "chromium-browser")]);
  const executablePath = paths.find(existsSync);
  if (!executablePath)
    throw new Error("there is no chromium on the PATH: install it (apt-get install chromium)");
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
}
