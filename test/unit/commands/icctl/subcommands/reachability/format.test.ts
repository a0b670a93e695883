import { expect, test } from "vitest";
import type { PathGroup } from "#analysis/paths/paths";
import { summarizeReachability } from "#analysis/paths/summary";
import { formatReachability } from "#commands/icctl/subcommands/reachability/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";

const ZONES = Array.from({ length: 50 }, (_, i) => `az${i + 1}`);

/** Returns a path for each pair of zones. Every zone has its own cause for the path to az7. */
function createGroups(verdict: "broken" | "blocked"): PathGroup[] {
  const getNetworks = (zone: string) => [{ zone, router: "lr", prefix: `10.0.${zone.slice(2)}.0/24` }];
  return ZONES.flatMap((from) =>
    ZONES.filter((to) => to !== from).map((to) => ({
      sources: getNetworks(from),
      destinations: getNetworks(to),
      verdict: to === "az7" ? verdict : "reachable",
      causes:
        to === "az7" ? [{ verdict, cause: "no-route", zone: from, text: "no route", trace: ["a", "b"] }] : [],
      crossings: [],
      transits: ["ts1"],
    })),
  );
}

function format(verdict: "healthy" | "broken", groups: readonly PathGroup[], verbose = false): string {
  const report = {
    verdict,
    ...summarizeReachability({ groups }),
    unavailable: [],
    peers: [],
    localPaths: "none" as const,
    oneWay: [],
  };
  return formatReachability(report, { verbose, annotate: (text) => text }, PLAIN_PALETTE);
}

test("50 zones take one short line each, and only -v lists all causes", () => {
  const lines = format("broken", createGroups("broken")).split("\n");
  expect(lines.slice(0, 4)).toEqual([
    "49 of 2450 paths are broken.",
    "",
    "FROM  REACHABLE  BROKEN  TO",
    "az1   48         1       broken: az7; reachable: az2, az3, az4 and 45 more",
  ]);
  expect(lines.length).toBeLessThan(100);
  expect(lines.at(-2)).toBe("39 more causes not shown (use -v).");
  expect(format("broken", createGroups("broken"), true).match(/Next: /g)).toHaveLength(49);
});

test("the causes of blocked paths are listed only with -v", () => {
  const groups = createGroups("blocked");
  expect(format("healthy", groups)).toMatch(/^No broken paths: 2401 reachable, 49 blocked\.\n/);
  expect(format("healthy", groups)).not.toContain("no route");
  expect(format("healthy", groups, true)).toContain("1 path blocked: in az1, no route\n");
});

test("a deployment without paths is not called reachable", () => {
  expect(format("healthy", []).replaceAll("\n", " ")).toBe(
    "No paths between zones. No transit switch or router joins networks of one tenant and address family in two zones. ",
  );
});
