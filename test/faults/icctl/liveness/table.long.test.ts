/** Runs every row of the liveness table on every platform, and prints the table as Markdown. */
import { afterAll } from "vitest";
import { COMPONENT_FAULTS, listComponentFaults } from "#test/harness/icctl/liveness/component-faults";
import type { Platform, TableRow } from "./table.ts";
import { describePlatform, describeRows } from "./table.ts";

const PLATFORMS: readonly Platform[] = [
  { controller: "ovn-ic-tools", release: "sid" },
  { controller: "ovn-ic-tools", release: "23.03.1" },
  { controller: "upstream", release: "sid" },
  { controller: "upstream", release: "23.03.1" },
];
const FAULTS = [null, ...COMPONENT_FAULTS];
const HEADINGS = ["status", "status --probe", "doctor", "wait --all", "gateway drain", "az drain"];

const passed: TableRow[] = [];
for (const platform of PLATFORMS)
  describeRows(platform, [null, ...listComponentFaults(platform)], (row) => passed.push(row));
afterAll(() => void process.stdout.write(formatTable()));

/** Formats one line for each fault and outcome. A row that has failed or was not selected has empty cells. */
function formatTable(): string {
  const lines = FAULTS.flatMap((fault) => {
    const platformsByOutcome = new Map<string, Platform[]>();
    for (const platform of PLATFORMS) {
      const row = passed.find((candidate) => candidate.fault === fault && candidate.platform === platform);
      const outcome = (row?.cells ?? HEADINGS.map(() => "")).join(" | ");
      platformsByOutcome.set(outcome, [...(platformsByOutcome.get(outcome) ?? []), platform]);
    }
    return [...platformsByOutcome].map(([outcome, platforms]) => [
      fault?.name ?? "none",
      describePlatforms(platforms),
      outcome,
    ]);
  });
  const headings = ["fault", "controller", ...HEADINGS.map((command) => `\`${command}\``)];
  return [headings, headings.map(() => "---"), ...lines]
    .map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");
}

/** Lists platforms, and omits the release if both releases are included. */
function describePlatforms(platforms: readonly Platform[]): string {
  if (platforms.length === PLATFORMS.length) return "any";
  const labels = platforms.map((platform) => {
    const hasBothReleases =
      platforms.filter(({ controller }) => controller === platform.controller).length > 1;
    return hasBothReleases ? describePlatform(platform).replace(/ on .*/, "") : describePlatform(platform);
  });
  return [...new Set(labels)].join(", ");
}
