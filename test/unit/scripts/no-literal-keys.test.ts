import { spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const ROOT = join(import.meta.dirname, "../../..");

const REJECTED = [
  'ls.other_config.get("interconn-ts");',
  'port?.options.has("router-port");',
  'routers.first()?.external_ids.get("vendor");',
  "view.options.get(`ic-route-learn`);",
  'options?.get("chassis");',
  'ids.has("lr-id");',
  'toMap(row["external_ids"]).get("vendor");',
];

const ACCEPTED = [
  "TRANSIT_SWITCH_KEY.get(ls);",
  "options.get(TUNNEL_KEY_OPTION.name);",
  "options.has(formatGatewayDrainOption(chassis));",
  'uuids.has("a");',
  'schema.tables.get("Route");',
];

/** Runs only the plugin, and returns the lines that it reports. */
function listReportedLines(lines: readonly string[]): (string | undefined)[] {
  const directory = mkdtempSync(join(tmpdir(), "no-literal-keys-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const config = { plugins: ["plugin.grit"], linter: { rules: { preset: "none" } } };
  copyFileSync(join(ROOT, "scripts/lint/no-literal-keys.grit"), join(directory, "plugin.grit"));
  writeFileSync(join(directory, "biome.json"), JSON.stringify(config));
  writeFileSync(join(directory, "input.ts"), lines.join("\n"));
  const argv = ["lint", "--reporter=github", "input.ts"];
  const { stdout } = spawnSync(join(ROOT, "node_modules/.bin/biome"), argv, {
    cwd: directory,
    encoding: "utf8",
  });
  return [...stdout.matchAll(/,line=(\d+),.*Declare the key/g)].map(([, line]) => lines[Number(line) - 1]);
}

it("rejects a literal key of a map column, and accepts a declared or computed key", () => {
  expect(listReportedLines([...REJECTED, ...ACCEPTED])).toEqual(REJECTED);
});
