import { expect, test } from "vitest";
import type { DoctorProblem } from "#analysis/doctor/index";
import { formatDiagnosis } from "#commands/icctl/doctor/format";
import { PLAIN_PALETTE, selectPalette } from "#commands/shared/colours";

const PROBLEM: DoctorProblem = {
  id: "1",
  code: "IC0403",
  name: "example",
  group: "ports",
  subject: "interconnection",
  severity: "error",
  zone: "az1",
  text: "port ts1-az1 has no gateway",
  rows: [],
  fix: [],
};

const format = (problems: DoctorProblem[], palette = PLAIN_PALETTE) =>
  formatDiagnosis(
    { problems, checks: ["IC0403"], skipped: [], peers: [], paths: null },
    [],
    palette,
    false,
    null,
  );

const NOTE = "The underlay was not tested; run ovn-icctl gateway ping on a gateway.\n";

test("a healthy deployment gets the verdict and the note about the underlay", () => {
  expect(format([])).toBe(`No problems found.\n\n${NOTE}`);
});

test("a report without problems states which paths and components were not verified", () => {
  const paths = {
    broken: 0,
    "partly-broken": 0,
    unknown: 2,
    blocked: 0,
    "not-connected": 1,
    peer: 0,
    reachable: 4,
  };
  const report = { problems: [], checks: [], skipped: [], peers: [], paths };
  expect(formatDiagnosis(report, [], PLAIN_PALETTE, false, "Not tested: ovn-northd.")).toBe(`\
No problems found.

Paths between zones: 2 unknown, 1 not connected, 4 reachable; see ovn-icctl reachability.
Not tested: ovn-northd.
${NOTE}`);
});

test("notes get no next step", () => {
  expect(format([{ ...PROBLEM, severity: "info" }])).toBe(
    `No problems found (1 note).\n\nnote IC0403 example\n  az1: port ts1-az1 has no gateway\n\n${NOTE}`,
  );
});

test("the zone is not repeated if the text names it", () => {
  expect(format([{ ...PROBLEM, text: "zone az1 has no gateway" }])).toContain(
    "\n  zone az1 has no gateway\n",
  );
});

test("a narrow terminal wraps the text but not the commands", async () => {
  const palette = await selectPalette({ isTTY: true, columns: 24 }, { NO_COLOR: "1" });
  const fix = [{ zone: "az1", argv: ["ovn-nbctl", "lrp-set-gateway-chassis", "lr1-ts1", "gw1"] }];
  expect(format([{ ...PROBLEM, fix }], palette)).toBe(`\
1 error.

error IC0403 example
  az1: port ts1-az1 has
  no gateway
    ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1  # in az1

Next: ovn-icctl doctor --explain IC0403
`);
});

test("a condition is printed on its own line above the command", () => {
  const fix = [{ zone: "az1", argv: ["ovn-nbctl", "lrp-del", "lr1-ts1"], condition: "the port is unused" }];
  expect(format([{ ...PROBLEM, fix }])).toContain(
    "\n    # if the port is unused:\n    ovn-nbctl lrp-del lr1-ts1  # in az1\n",
  );
});

test("the errors and warnings of one check get separate headings", () => {
  expect(format([PROBLEM, { ...PROBLEM, severity: "warning" }]).match(/^\w+ IC0403/gm)).toEqual([
    "error IC0403",
    "warning IC0403",
  ]);
});
