import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { chromium } from "playwright-core";

/** Launches the chromium on the PATH. If there is none, the tests fail instead of being skipped. */
export function launch() {
  const folders = (process.env.PATH ?? "").split(delimiter);
  const paths = folders.flatMap((folder) => [join(folder, "chromium"), join(folder, "chromium-browser")]);
  const executablePath = paths.find(existsSync);
  if (!executablePath)
    throw new Error("there is no chromium on the PATH: install it (apt-get install chromium)");
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic"] });
}
