/** Runs one of the Biome plugins in `scripts/lint` on some lines of code. */

import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onTestFinished } from "vitest";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Returns the lines that the plugin reports. */
export function listReportedLines(plugin: string, lines: readonly string[]): (string | undefined)[] {
  const directory = mkdtempSync(join(tmpdir(), `${plugin}-`));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const config = { plugins: ["plugin.grit"], linter: { rules: { preset: "none" } } };
  copyFileSync(join(ROOT, `scripts/lint/${plugin}.grit`), join(directory, "plugin.grit"));
  writeFileSync(join(directory, "biome.json"), JSON.stringify(config));
  writeFileSync(join(directory, "input.ts"), lines.join("\n"));
  const argv = ["lint", "--reporter=github", "input.ts"];
  const { stdout } = spawnSync(join(ROOT, "node_modules/.bin/biome"), argv, {
    cwd: directory,
    encoding: "utf8",
  });
  return [...stdout.matchAll(/title=plugin,.*?,line=(\d+),/g)].map(([, line]) => lines[Number(line) - 1]);
}
