// Tests that `status` and `doctor` fit on a screen if one cause affects many tenants, zones or gateways.
import { expect, test } from "vitest";
import type { DoctorFinding, DoctorReport } from "#analysis/doctor/index";
import type { DeploymentStatus, Health, TenantStatus, ZoneStatus } from "#analysis/status/health";
import { computeStatus } from "#analysis/status/status";
import { formatDiagnosis } from "#commands/icctl/subcommands/doctor/format";
import { formatStatus } from "#commands/icctl/subcommands/status/format";
import { selectPalette } from "#commands/shared/colors";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

const COLUMNS = 80;
const TENANTS = 1000;
const ZONES = 50;

const HEALTHY = computeStatus(new DeploymentState(new DeploymentFixture().dumps));
const PATHS = {
  broken: 1990,
  "partly-broken": 10,
  unknown: 0,
  blocked: 0,
  "not-connected": 0,
  peer: 0,
  reachable: 4000,
};

const repeat = <T>(count: number, create: (n: number) => T) =>
  Array.from({ length: count }, (_, i) => create(i + 1));

function createFinding(n: number): DoctorFinding {
  const port = `lrp-vpc-t${n}-ts-t${n}`;
  return {
    id: `${n}`,
    code: "IC0403",
    name: "example",
    group: "ports",
    subject: "interconnection",
    severity: "error",
    zone: "az1",
    text: `router port ${port} of router vpc-t${n} on transit switch ts-t${n} has no gateway chassis, so other zones cannot send traffic to it`,
    rows: [],
    fix: [{ zone: "az1", argv: ["ovn-nbctl", "lrp-set-gateway-chassis", port, "gateway-1.az1.example.com"] }],
    paths: {
      count: 2,
      isTotalLoss: true,
      zones: ["az1", "az2"],
      transits: [`ts-t${n}`],
      example: `az1/vpc-t${n} 10.1.0.0/24 to az2/vpc-t${n} 10.2.0.0/24`,
      trace: [`t${n}-az1-vm1`, `t${n}-az2-vm1`],
    },
  };
}

const toFailure = ({ code, text, fix }: DoctorFinding): Health => ({ state: "failed", code, text, fix });

function createZones(override: (n: number) => Partial<ZoneStatus>): ZoneStatus[] {
  return HEALTHY.zones
    .slice(0, 1)
    .flatMap((zone) => repeat(ZONES, (n) => ({ ...zone, zone: `az${n}`, ...override(n) })));
}

function createTenants(getHealth: (n: number) => Health): TenantStatus[] {
  return repeat(TENANTS, (n) => ({
    kind: "transit-switch",
    name: `ts-t${n}`,
    cause: "tenant",
    ...getHealth(n),
  }));
}

const LONG_FINDING: DoctorFinding = {
  ...createFinding(1),
  occurrences: { count: TENANTS, examples: repeat(3, (n) => createFinding(n).text) },
  text: `no gateway chassis for ${repeat(TENANTS, (n) => `lrp-t${n}`).join(", ")}`,
  fix: [
    { zone: "az1", argv: ["ovn-nbctl", ...repeat(TENANTS, (n) => ["--", "lrp-del", `lrp-t${n}`]).flat()] },
    ...repeat(TENANTS, (n) => createFinding(n).fix).flat(),
  ],
};

interface Outage {
  readonly status: Partial<DeploymentStatus>;
  readonly report: Partial<DoctorReport>;
  readonly firstWords: string;
}

const OUTAGES: Readonly<Record<string, Outage>> = {
  "the same finding in each tenant": {
    status: { zones: createZones(() => ({})), transits: createTenants((n) => toFailure(createFinding(n))) },
    report: { findings: repeat(TENANTS, createFinding) },
    firstWords:
      "1000 of 1000 transit switches have failed: ts-t1, ts-t2, ts-t3 and 997 more; 1990 paths are broken, 10 partly broken",
  },
  "the same finding in each zone": {
    status: { zones: createZones((n) => toFailure(createFinding(n))) },
    report: { findings: repeat(ZONES, createFinding) },
    firstWords: "All 50 zones have failed; 1990 paths are broken, 10 partly broken",
  },
  "one finding that names each tenant, in the last zone": {
    status: { zones: createZones((n) => (n === ZONES ? toFailure(LONG_FINDING) : { isAffected: true })) },
    report: { findings: [LONG_FINDING] },
    firstWords: "az50 has failed; 1990 paths are broken, 10 partly broken",
  },
  "a failure next to drained gateways and advice": {
    status: {
      zones: createZones((n) => ({
        ...(n === 1 && toFailure(createFinding(1))),
        drainedGateways: [{ name: `gw${n}`, state: "drained", ports: [] }],
      })),
    },
    report: {
      findings: [
        createFinding(1),
        ...repeat(
          8,
          (n): DoctorFinding => ({ ...createFinding(n), code: `IC0${600 + n}`, severity: "note" }),
        ),
      ],
    },
    firstWords: "az1 has failed; 1990 paths are broken, 10 partly broken",
  },
  "unknown paths in each tenant": {
    status: {
      transits: createTenants((n) => ({ state: "unknown", text: `no path over ts-t${n} can be evaluated` })),
      paths: { ...PATHS, broken: 0, "partly-broken": 0, unknown: 2000 },
    },
    report: {
      skipped: repeat(TENANTS, (n) => ({
        zone: "az1",
        transit: `ts-t${n}`,
        reason: `no path over ts-t${n} can be evaluated`,
        failed: false,
        checks: ["IC0650"],
      })),
    },
    firstWords: "1000 of 1000 transit switches could not be fully checked",
  },
};

async function formatBoth(outage: Outage, verbose: boolean): Promise<string[]> {
  const palette = await selectPalette({ isTTY: !verbose, columns: COLUMNS }, { NO_COLOR: "1" });
  const status = { ...HEALTHY, paths: PATHS, ...outage.status };
  const report = { findings: [], checks: [], skipped: [], peers: [], paths: status.paths, ...outage.report };
  return [
    formatStatus(status, { verbose, isComplete: verbose, live: true, muted: 0 }, palette),
    formatDiagnosis(report, { status, verbose }, palette),
  ];
}

test.each(Object.entries(OUTAGES))(
  "%s: the output starts with the fault, and fits on 25 rows",
  async (_, outage) => {
    for (const text of await formatBoth(outage, false)) {
      const rows = text
        .trimEnd()
        .split("\n")
        .flatMap((line) => line.match(new RegExp(`.{1,${COLUMNS}}`, "g")) ?? "");
      expect(rows.length, text).toBeLessThanOrEqual(25);
      expect(text.replaceAll(/\s+/g, " ").slice(0, outage.firstWords.length)).toBe(outage.firstWords);
      expect(text).toContain("(use -v)");
    }
  },
);

test.each(Object.entries(OUTAGES))("%s: -v omits nothing", async (_, outage) => {
  for (const text of await formatBoth(outage, true)) expect(text).not.toContain("(use -v)");
});

test("a zone with another cause keeps its row in a shortened table", async () => {
  const zones = createZones((n) =>
    toFailure({ ...createFinding(n), code: n === ZONES ? "IC0215" : "IC0403" }),
  );
  const [text] = await formatBoth({ status: { zones }, report: {}, firstWords: "" }, false);
  expect(text).toMatch(/^az50 +FAILED /m);
});
