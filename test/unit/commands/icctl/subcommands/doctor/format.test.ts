import { expect, test } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import { applyMutes } from "#analysis/doctor/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { computeStatus, deriveStatus } from "#analysis/status/status";
import { formatDiagnosis } from "#commands/icctl/subcommands/doctor/format";
import { PLAIN_PALETTE, selectPalette } from "#commands/shared/colors";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { withUnreadIc } from "#test/unit/analysis/status/status-fixtures";
import { createDeploymentWithVms } from "#test/unit/analysis/trace/fixtures";

const FINDING: DoctorFinding = {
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

const HEALTHY = computeStatus(new DeploymentState(new DeploymentFixture().dumps));

const format = (findings: DoctorFinding[], palette = PLAIN_PALETTE) =>
  formatDiagnosis(
    { findings, checks: ["IC0403"], skipped: [], peers: [], paths: null },
    { status: HEALTHY },
    palette,
  );

function diagnose({ dumps }: DeploymentFixture, verbose = false): string {
  const deployment = new DeploymentState(dumps);
  const report = diagnoseDeployment(deployment);
  return formatDiagnosis(report, { status: deriveStatus(deployment, report), verbose }, PLAIN_PALETTE);
}

const NOTE = "Not tested: the underlay (use -v).\n";

test.each([false, true])(
  "the other possible causes of a finding are listed only if verbose (%s)",
  (verbose) => {
    const findings = [{ ...FINDING, otherCauses: ["lr2-ls1 was changed"] }];
    const report = { findings, checks: [], skipped: [], peers: [], paths: null };
    const text = formatDiagnosis(report, { status: HEALTHY, verbose }, PLAIN_PALETTE);
    expect(text.includes("lr2-ls1 was changed")).toBe(verbose);
  },
);

test("a healthy deployment gets the verdict and the note about the underlay", () => {
  expect(format([])).toBe(`No errors or warnings.\n\n${NOTE}`);
});

test("a report without findings starts with the unknown paths, and has one line about the untested parts", () => {
  const paths = {
    broken: 0,
    "partly-broken": 0,
    unknown: 2,
    blocked: 0,
    "not-connected": 1,
    peer: 0,
    reachable: 4,
  };
  const report = { findings: [], checks: [], skipped: [], peers: ["az3", "az4"], paths };
  expect(formatDiagnosis(report, { status: { ...HEALTHY, paths } }, PLAIN_PALETTE)).toBe(`\
2 paths are unknown. No errors or warnings.

Paths between zones: 2 unknown, 1 not connected, 4 reachable; see ovn-icctl reachability.
Not tested: 2 peers, the underlay (use -v).
`);
});

test("-v names the components that the short line counts", () => {
  const northd = { state: "not-tested", text: "holds its lock" } as const;
  const fixture = new DeploymentFixture().setLiveness("az1", { northd });
  expect(diagnose(fixture)).toMatch(/\nNot tested: 1 component, the underlay \(use -v\)\.\n$/);
  expect(diagnose(fixture, true)).toMatch(
    /\nNot tested: ovn-northd; .* --probe\.\nThe underlay was not tested; /,
  );
});

test("a failed zone opens the first line, before the number of findings", () => {
  const fixture = createDeploymentWithVms().set("az2.sb", "Port_Binding", "cr-lr2-ts1", { chassis: null });
  expect(diagnose(fixture)).toMatch(/^az2 has failed; 2 paths are broken\. 1 error\b/);
});

test("only -v shows the identity of a finding", () => {
  const fixture = new DeploymentFixture().stopController("az1");
  expect(diagnose(fixture, true)).toContain("\n  identity: IC0215:az1\n");
  expect(diagnose(fixture)).not.toContain("identity");
});

test("notes get no next step", () => {
  expect(format([{ ...FINDING, severity: "note" }])).toBe(
    `No errors or warnings (1 note).\n\nnote IC0403 example\n  az1: port ts1-az1 has no gateway\n\n${NOTE}`,
  );
});

test("the zone is not repeated if the text names it", () => {
  expect(format([{ ...FINDING, text: "zone az1 has no gateway" }])).toContain(
    "\n  zone az1 has no gateway\n",
  );
});

test("a narrow terminal wraps the text but not the commands", async () => {
  const palette = await selectPalette({ isTTY: true, columns: 24 }, { NO_COLOR: "1" });
  const fix = [{ zone: "az1", argv: ["ovn-nbctl", "lrp-set-gateway-chassis", "lr1-ts1", "gw1"] }];
  expect(format([{ ...FINDING, fix }], palette)).toBe(`\
1 error.

error IC0403 example
  az1: port ts1-az1 has
  no gateway
    ovn-nbctl --db=<REMOTE> lrp-set-gateway-chassis lr1-ts1 gw1  # in az1

Next: ovn-icctl doctor --explain IC0403
`);
});

test("a condition is printed on its own line above the command", () => {
  const fix = [{ zone: "az1", argv: ["ovn-nbctl", "lrp-del", "lr1-ts1"], condition: "the port is unused" }];
  expect(format([{ ...FINDING, fix }])).toContain(
    "\n    # if the port is unused:\n    ovn-nbctl --db=<REMOTE> lrp-del lr1-ts1  # in az1\n",
  );
});

test("the errors and warnings of one check get separate headings", () => {
  expect(format([FINDING, { ...FINDING, severity: "warning" }]).match(/^\w+ IC0403/gm)).toEqual([
    "error IC0403",
    "warning IC0403",
  ]);
});

test("a pending learned route is stated once", () => {
  const fixture = new DeploymentFixture()
    .drop("az2.nb", "Logical_Router_Static_Route")
    .set("az2.nb", "Logical_Router", "lr2", { static_routes: [] });
  expect(diagnose(fixture)).toContain(
    "1 pending change: insert Logical_Router_Static_Route (IC-SB Route 10.0.1.0/24 via 169.254.100.1 from az1 on ts1)\n",
  );
});

test("a pending advertisement states its prefix once", () => {
  const fixture = new DeploymentFixture().set("az1.nb", "Logical_Router_Port", "lr1-ls1", {
    networks: ["10.0.1.1/24", "10.0.7.1/24"],
  });
  expect(diagnose(fixture).match(/10\.0\.7\./g)).toHaveLength(1);
});

test("with two errors, the next step is the one that breaks paths", () => {
  const paths = {
    count: 1,
    isTotalLoss: true,
    zones: [],
    transits: [],
    example: "a to b",
    trace: ["a", "b"],
  };
  const output = format([FINDING, { ...FINDING, id: "2", code: "IC0620", paths }]);
  expect(output).toMatch(/^Next: ovn-icctl doctor --explain IC0620$/m);
});

test.each([
  ["ran", true, [], {}],
  ["ran, and another one was skipped", true, [{ failed: false, checks: ["IC0403" as const] }], {}],
  ["was skipped", false, [{ failed: false, checks: ["IC0904" as const] }], {}],
  ["ran without a zone", false, [{ failed: true, checks: ["IC0403" as const] }], {}],
  ["ran on one switch", false, [], { selection: { switch: ["ts1"] } }],
  ["ran on a snapshot", false, [], { isSaved: true }],
])("if a muted check %s, the advice to remove the mute is %s", (_, isAdvised, groups, options) => {
  const skipped = groups.map((group) => ({ zone: null, reason: "a reason", ...group }));
  const report = { findings: [], checks: ["IC0904" as const], skipped, peers: [], paths: null };
  const { mutes } = applyMutes(report, [{ code: "IC0904", row: null, until: null, ids: ["1"] }], new Date());
  const text = formatDiagnosis(report, { status: HEALTHY, mutes, ...options }, PLAIN_PALETTE);
  expect(text.includes("unmute")).toBe(isAdvised);
});

test.each([
  [["unreachable"], true],
  [["socket-denied"], false],
  [[], false],
] as const)("with unread IC databases %j, the advice to check the servers is %s", (kinds, isAdvised) => {
  const skipped = [{ zone: null, reason: "Connection refused", failed: true, checks: ["IC0403" as const] }];
  const report = { findings: [], checks: [], skipped, peers: [], paths: null };
  const text = formatDiagnosis(report, { status: { ...HEALTHY, ...withUnreadIc(...kinds) } }, PLAIN_PALETTE);
  expect(text.includes("servers are running")).toBe(isAdvised);
});
