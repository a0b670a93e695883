// Tests each check with rows that must trigger the check, and with similar rows that must not trigger it.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { DoctorFinding } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listFixEdits } from "#analysis/fixes/automatic-fixes";
import { deriveStatus } from "#analysis/status/status";
import { shellQuote } from "#core/util/printable";
import type { Fix } from "#core/util/problem";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { planChange } from "#operations/pipeline/index";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { buildFixture } from "#test/harness/analysis/fixture-mutations";
import { sampleCases } from "#test/harness/combinations";
import { expectJsonDefinition } from "#test/harness/json-output";
import { ROOT } from "#test/harness/programs/ic-daemon";
import { CASES } from "./cases/all.ts";
import { listFindings } from "./cases/mutations.ts";
import { addHosts } from "./cases/ports.ts";
import { addProbeRoutes, changesForwarding, listAdmittedRoutes } from "./fix-judges.ts";

interface Diagnosis {
  readonly dumps: DeploymentDumps;
  readonly deployment: DeploymentState;
  readonly findings: readonly DoctorFinding[];
}

function diagnose(dumps: DeploymentDumps): Diagnosis {
  const deployment = new DeploymentState(dumps);
  return { dumps, deployment, findings: runChecks(deployment, DOCTOR_CHECKS, { verbose: true }).findings };
}

const collectFindings = ({ dumps }: DeploymentFixture) => diagnose(dumps).findings;

const diagnosesByMutation = new Map<FixtureMutation, Diagnosis>();

/** Diagnoses a case once. Other files run in other workers, so a test of every case's findings belongs here. */
function diagnoseCase(mutate: FixtureMutation): Diagnosis {
  const diagnosis = diagnosesByMutation.get(mutate) ?? diagnose(buildFixture(mutate).dumps);
  diagnosesByMutation.set(mutate, diagnosis);
  return diagnosis;
}

const getCaseFindings = (mutate: FixtureMutation) => diagnoseCase(mutate).findings;

/** Formats a fix as `az1: ovn-nbctl ...`. Appends `?` if the fix has a placeholder or condition. */
function formatFix({ zone, argv, placeholders, condition }: Fix): string {
  return `${zone ?? "ic"}: ${argv.join(" ")}${placeholders === undefined && condition === undefined ? "" : " ?"}`;
}

test("finds no findings in two healthy zones", () => {
  expect(collectFindings(new DeploymentFixture())).toEqual([]);
});

test("a remote port that a recreated IC-SB lacks is held, and is neither stale nor a broken path", () => {
  const fixture = new DeploymentFixture()
    .drop("ic.sb", "Port_Binding", "ts1-az2")
    .set("az1.nb", "NB_Global", "az1", { external_ids: { "interconn-sb": "another" } });
  const findings = collectFindings(fixture).filter(({ zone }) => zone === "az1");
  expect(findings.map(({ code }) => code)).toEqual(["IC0222"]);
});

test.each(CASES)(
  "$code reports its fault and suggests the fix (case %$)",
  ({ code, mutate, findings: expected, fix }) => {
    const findings = getCaseFindings(mutate);
    expect(listFindings(findings)).toEqual(expected);
    expect(findings.find((finding) => finding.code === code)?.fix.map(formatFix)).toEqual(fix);
  },
);

test.each(CASES)(
  "$code accepts a similar deployment (case %$)",
  ({ code, nearMiss, nearMissFindings = [] }) => {
    const findings = getCaseFindings(nearMiss);
    expect(findings.filter((finding) => finding.code === code)).toEqual([]);
    expect(listFindings(findings)).toEqual(nearMissFindings);
  },
);

test("the findings of every case match the JSON Schema of doctor", () => {
  for (const finding of CASES.flatMap(({ mutate }) => getCaseFindings(mutate)))
    expectJsonDefinition("doctor.json#/$defs/finding", finding);
});

test("every upper-case word in a command is a placeholder, and such a command has no --yes and no edit", () => {
  const fixes = CASES.flatMap(({ mutate }) => getCaseFindings(mutate).flatMap(({ fix }) => fix));
  for (const fix of fixes) {
    const { argv, placeholders = [] } = fix;
    const words = argv.flatMap((word) => word.match(/(?<![\w-])[A-Z][A-Z_]+(?![\w-])/g) ?? []);
    expect(new Set(words.filter((word) => word !== "NAT" && word !== "ACL")), formatFix(fix)).toEqual(
      new Set(placeholders),
    );
    if (placeholders.length > 0) expect([argv.includes("--yes"), listFixEdits([fix])]).toEqual([false, []]);
  }
});

test("each alternative has a condition, and no command runs after one that the shell rejects", () => {
  const findings = CASES.flatMap(({ mutate }) => getCaseFindings(mutate));
  for (const { code, fix } of findings) {
    for (const { condition, isAlternative } of fix) {
      if (isAlternative) expect(condition, code).toBeDefined();
      else expect(condition ?? "", code).not.toContain("instead");
    }
    const pasted = fix.filter(({ isAlternative, isInspection }) => !isAlternative && !isInspection);
    const isComplete = pasted.map(({ placeholders }) => placeholders === undefined);
    expect(isComplete.join(), code).not.toContain("false,true");
  }
  const codes = findings.flatMap(({ code, fix }) =>
    fix.some(({ isAlternative }) => isAlternative) ? code : [],
  );
  expect(codes).toEqual(
    expect.arrayContaining("IC0104 IC0211 IC0215 IC0405 IC0418 IC0427 IC0808".split(" ")),
  );
});

test.each(CASES)("status is not healthier than doctor for $code (case %$)", ({ mutate }) => {
  const { deployment } = diagnoseCase(mutate);
  const report = runChecks(deployment, DOCTOR_CHECKS);
  const { zones, ic, transits, detachedRouters } = deriveStatus(deployment, report);
  const byZone = report.findings.flatMap((finding) =>
    (finding.suspectZones ?? [finding.zone]).map((zone) => ({ ...finding, zone })),
  );
  for (const { zone, severity, code } of byZone) {
    // Crossed keys involve two tenants, and count against them instead of the zone.
    if (code === "IC0810") {
      expect(transits.map(({ state }) => state)).toEqual(["failed", "failed"]);
      continue;
    }
    const { state } =
      detachedRouters.find((router) => router.code === code) ??
      zones.find((zoneStatus) => zoneStatus.zone === zone) ??
      ic;
    if (severity === "error") expect(state, code).toBe("failed");
    const degrades = DOCTOR_CHECKS.find((check) => check.code === code)?.degrades;
    if (severity === "warning" && degrades !== undefined) expect(state, code).not.toBe("healthy");
  }
});

const UUID = /[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}/g;

/** Inverts the digits of every UUID, which also reverses the order of the references in a set. */
function invertUuids(text: string): string {
  const invertDigit = (digit: string) => (15 - Number.parseInt(digit, 16)).toString(16);
  return text.replace(UUID, (uuid) => uuid.replace(/[\da-f]/g, invertDigit));
}

/** These checks report rows that share a name, which only a UUID distinguishes. */
const DUPLICATE_NAME_CODES = ["IC0301", "IC0302"];

test.each(sampleCases(CASES))(
  "the identities of $code survive the recreation of all rows (case %$)",
  ({ code, mutate }) => {
    const { dumps, findings } = diagnoseCase(mutate);
    const identities = findings.map(({ id }) => id).sort();
    const recreated = diagnose(JSON.parse(invertUuids(JSON.stringify(dumps)))).findings;
    expect(recreated.map(({ id }) => invertUuids(id)).sort()).toEqual(identities);
    if (!DUPLICATE_NAME_CODES.includes(code)) expect(identities.join(" ")).not.toMatch(UUID);
    expect(shellQuote(identities)).toBe(identities.join(" "));
    expect(identities.join(" ")).not.toContain(",");
  },
);

test.each(CASES)(
  "no command for $code admits a route, or changes forwarding for a warning (case %$)",
  ({ mutate }) => {
    const fixture = buildFixture(mutate);
    const { deployment, findings } = diagnoseCase(mutate);
    const { dumps } = fixture.has("ic.sb", "Availability_Zone", "az2") ? addProbeRoutes(fixture) : fixture;
    for (const { severity, fix: commands } of findings)
      for (const fix of commands) {
        expect(listAdmittedRoutes(dumps, fix), fix.argv.join(" ")).toEqual([]);
        if (severity !== "error") expect(changesForwarding(deployment, fix), fix.argv.join(" ")).toBe(false);
      }
  },
);

const AUTOMATIC_CASES = CASES.filter(({ isAutomatic }) => isAutomatic);

const hasEdits = ({ fix }: DoctorFinding) => listFixEdits(fix).length > 0;

test("only the automatic cases have edits, and exactly the fixable checks have edits", () => {
  const withEdits = CASES.filter(({ code, mutate }) =>
    getCaseFindings(mutate).some((finding) => finding.code === code && hasEdits(finding)),
  );
  expect(withEdits).toEqual(AUTOMATIC_CASES);
  const findings = CASES.flatMap(({ mutate }) => getCaseFindings(mutate)).filter(hasEdits);
  const fixable = new Set(["IC0403", "IC0409", "IC0701", "IC0702", "IC0704", "IC0801"]);
  expect(new Set(findings.map(({ code }) => code))).toEqual(fixable);
  expect(new Set(AUTOMATIC_CASES.map(({ code }) => code))).toEqual(fixable);
});

test.each(AUTOMATIC_CASES)(
  "the edits of $code pass validation and stay out of JSON (case %$)",
  async ({ code, mutate }) => {
    for (const { fix } of getCaseFindings(mutate).filter(
      (finding) => finding.code === code && hasEdits(finding),
    )) {
      const edits = listFixEdits(fix);
      const { steps, errors } = await planChange(new DeploymentState(buildFixture(mutate).dumps), { edits });
      expect([steps.length, errors]).toEqual([edits.length, []]);
      expect(JSON.stringify(fix)).toBe(JSON.stringify(fix, ["zone", "argv", "condition"]));
    }
  },
);

test.each([
  ["name", "gw2", "10.255.0.9"],
  ["address", "hv1", "10.255.0.2"],
])("reports a remote gateway with a reserved %s, and the command that releases it", (_, chassis, address) => {
  const key = `interconn-chassis-${chassis}`;
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "NB_Global", "az1", {
    options: { "ic-strict": "true" },
    external_ids: { [key]: address },
  });
  const findings = collectFindings(fixture).filter(({ code }) => code === "IC0106");
  expect(findings.map(({ text }) => text)).toEqual([
    expect.stringMatching(`^Gateway gw2 of zone az2: .* ovn-nbctl remove NB_Global . external_ids ${key}`),
  ]);
});

test("blames an unread zone for its unregistered gateway", () => {
  const { dumps } = addHosts(new DeploymentFixture())
    .drop("ic.sb", "Gateway", "gw2")
    .drop("ic.sb", "Encap", "gw2")
    .drop("az1.sb", "Chassis", "gw2")
    .drop("az1.sb", "Encap", "gw2")
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
  const { findings } = runChecks(
    new DeploymentState({ ...dumps, zones: dumps.zones.slice(0, 1) }),
    DOCTOR_CHECKS,
  );
  expect(findings.filter(({ paths }) => paths !== undefined)).toMatchObject([
    { code: "IC0405", zone: "az2" },
  ]);
});

test("reports an encapsulation mismatch in the zone that must change", () => {
  const fixture = new DeploymentFixture().set("ic.sb", "Encap", "gw2", { type: "vxlan" });
  expect(collectFindings(fixture).filter(({ code }) => code === "IC0105")).toMatchObject([{ zone: "az2" }]);
});

test("reports only one of two ports in different subnets", () => {
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "Logical_Router_Port", "lr1-ts1", { networks: ["169.254.101.1/24"] });
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { address: "aa:aa:aa:aa:aa:01 169.254.101.1/24" });
  fixture.set("ic.sb", "Route", "az1", { nexthop: "169.254.101.1" });
  const findings = collectFindings(fixture).filter(({ code }) => code === "IC0410");
  expect(findings.map(({ fix }) => fix.map(formatFix))).toEqual([
    [
      "az1: ovn-nbctl add Logical_Router_Port lr1-ts1 networks 169.254.100.1/24 -- remove Logical_Router_Port lr1-ts1 networks 169.254.101.1/24 ?",
    ],
  ]);
  expect(findings).toMatchObject([{ zone: "az1" }]);
});

test("reports an IC-SB route with a link-local next hop as invalid, not as stale", () => {
  const fixture = new DeploymentFixture();
  fixture.set("ic.sb", "Route", "az1", { ip_prefix: "fd00:1::1/64", nexthop: "fe80::ff:fe00:1" });
  const codes = collectFindings(fixture).map(({ code }) => code);
  expect(codes).toContain("IC0607");
  expect(codes).not.toContain("IC0703");
});

test("reports a disabled router as disabled, not as missing a gateway", () => {
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "Logical_Router", "lr1", { enabled: false });
  fixture.drop("az1.sb", "Port_Binding", "lr1-ts1", "cr-lr1-ts1");
  fixture.set("ic.sb", "Port_Binding", "ts1-az1", { gateway: "" });
  const ofPorts = collectFindings(fixture).filter(({ group }) => group === "ports");
  expect(ofPorts.map(({ code }) => code)).toEqual(["IC0412"]);
});

test("reports the zero-length entry of a deny list", () => {
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": "172.16.0.0/12, 0.0.0.0/0" } });
  fixture.set("az2.nb", "Logical_Router_Port", "lr2-ts1", { options: { "ic-route-deny-learn": "::/0" } });
  const findings = collectFindings(fixture).filter(({ code }) => code === "IC0507");
  expect(findings.map(({ text }) => text)).toEqual([
    expect.stringContaining(": 0.0.0.0/0 blocks all IPv4 routes"),
    expect.stringContaining(": ::/0 blocks all IPv6 routes"),
  ]);
});

test("describes an invalid prefix, a port without an address and a switch with one zone", () => {
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "NB_Global", "az1", { options: { "ic-route-denylist": "10.0.3.0/33" } });
  fixture.set("az1.nb", "Logical_Switch_Port", "ts1-az1", { addresses: [] });
  fixture.drop("ic.sb", "Port_Binding", "ts1-az2");
  expect(collectFindings(fixture).map(({ text }) => text)).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/: "10.0.3.0\/33" is not a valid prefix$/),
      expect.stringContaining("switch port ts1-az1 has no address, but"),
      "transit switch ts1 connects only one zone (az1)",
    ]),
  );
});

test("recognizes every route option in the manual page", () => {
  const page = readFileSync(join(ROOT, "src/commands/controller/manual.mdoc"), "utf8");
  const options = [...new Set(page.match(/\bic-route-[a-z0-9-]+/g))];
  expect(options.length).toBeGreaterThan(10);
  const fixture = new DeploymentFixture();
  fixture.set("az1.nb", "Logical_Router", "lr1", {
    options: Object.fromEntries(options.map((option) => [option, ""])),
  });
  // The test sets all options in one row, so doctor reports that some options belong in another table.
  const findings = collectFindings(fixture).filter(({ code }) => code === "IC0506");
  expect(findings.filter(({ text }) => !/which applies only to|invalid prefix length ""/.test(text))).toEqual(
    [],
  );
});

test("every check has a case, except those in servers.test.ts and path-lost.test.ts", () => {
  const codes = DOCTOR_CHECKS.map(({ code }) => code).filter(
    (code) => (!code.startsWith("IC09") || code === "IC0912") && code !== "IC0655" && code !== "IC0659",
  );
  expect([...new Set(CASES.map(({ code }) => code))].sort()).toEqual(codes);
});
