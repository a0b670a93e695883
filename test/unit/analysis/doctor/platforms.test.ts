// Runs each check's failing cases on the layouts of kube-ovn, Incus and Neutron. A platform's default route,
// policies or second gateway port must not hide a fault from the check.
import { describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import type { PlatformName } from "#sandbox/layouts/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { sampleCases } from "#test/harness/combinations";
import { CASES } from "./cases/all.ts";
import { PlatformFixture } from "./platform-fixtures.ts";

const PLATFORMS: readonly PlatformName[] = ["kube-ovn", "incus", "neutron"];

/** Failing cases that do not trigger their check on some platforms. */
interface SilentCases {
  /** Case IDs. `IC0616#2` is the second case of check IC0616. */
  readonly ids: readonly string[];
  readonly platforms: readonly PlatformName[];
  readonly reason: string;
  /** The check that reports the resulting state instead, if any. */
  readonly reportedBy?: string;
}

/** Cases in which the layout's own rows remove the fault. */
const NOT_APPLICABLE: readonly SilentCases[] = [
  {
    ids: ["IC0210#1", "IC0210#2"],
    platforms: PLATFORMS,
    reason: "the datapaths of the layout's switches still match the NB, so the SB belongs to this zone",
    reportedBy: "IC0209",
  },
  {
    ids: ["IC0403#1"],
    platforms: PLATFORMS,
    reason: "the layout assigns a gateway to the transit port, so only the SB binding is missing",
    reportedBy: "IC0209",
  },
  {
    ids: ["IC0654#1"],
    platforms: PLATFORMS,
    reason: "a default route takes the addresses without a network elsewhere, which decides the assertion",
    reportedBy: "IC0651",
  },
  {
    ids: ["IC0415#1", "IC0415#3", "IC0420#1"],
    platforms: ["incus"],
    reason: "northd ignores Gateway_Chassis rows on a port that has an HA chassis group",
  },
  {
    ids: ["IC0508#1", "IC0508#2", "IC0508#3"],
    platforms: ["incus", "neutron"],
    reason: "the zones still exchange their uplink networks, so the filter does not block every route",
  },
  {
    ids: ["IC0616#1", "IC0616#2", "IC0616#3", "IC0616#7", "IC0616#8"],
    platforms: ["kube-ovn"],
    reason: "policy 29500 allows the learned route before the case's policies apply",
  },
  {
    ids: ["IC0616#1", "IC0616#2", "IC0616#3", "IC0616#7", "IC0616#8"],
    platforms: ["incus"],
    reason: "policy 600 allows the local network before the case's drop and reroute policies apply",
  },
  {
    ids: ["IC0627#1", "IC0627#2", "IC0627#3", "IC0627#4"],
    platforms: ["incus", "neutron"],
    reason: "the uplink is a second gateway port, so northd does not apply the NAT rule to the transit port",
    reportedBy: "IC0623",
  },
  {
    ids: ["IC0616#5", "IC0616#6"],
    platforms: ["kube-ovn"],
    reason: "kube-ovn ranks src-ip routes below the learned route",
  },
  {
    ids: ["IC0616#9"],
    platforms: ["kube-ovn"],
    reason: "the layout has the allow policy that the case omits",
  },
];

const addDropPolicy: FixtureMutation = (fixture) =>
  fixture
    .add("az1.nb", "Logical_Router_Policy", {
      _uuid: "drop",
      priority: 32000,
      match: "ip4.dst == 10.0.2.0/24",
      action: "drop",
    })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["drop"] });

/** Replacements for the policy cases above that take the layout's own policies into account. */
const PLATFORM_CASES: readonly (readonly [PlatformName, fault: string, FixtureMutation])[] = [
  [
    "kube-ovn",

    "a static route that no path uses, without an allow policy",
    (fixture) =>
      fixture
        .add("az1.nb", "Logical_Router_Static_Route", {
          _uuid: "own",
          ip_prefix: "10.9.0.0/16",
          nexthop: "169.254.100.2",
        })
        .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "own"] }),
  ],
  ["kube-ovn", "a drop policy above the layout's policies", addDropPolicy],
  [
    "kube-ovn",

    "a learned route without an allow policy",
    (fixture) =>
      fixture
        .drop("az1.nb", "Logical_Router_Policy", "29500 ip4.dst == 10.0.2.1/24")
        .set("az1.nb", "Logical_Router", "lr1", { policies: [] }),
  ],
  [
    "incus",

    "an anti-spoofing address set without the local network",
    (fixture) => {
      for (const database of ["az1.nb", "az1.sb"] as const)
        fixture.set(database, "Address_Set", "incus_net2_routes_ip4", { addresses: ["10.0.7.0/24"] });
    },
  ],
  ["incus", "a drop policy above the layout's policies", addDropPolicy],
];

const NUMBERED_CASES = CASES.map(({ code, mutate }, index) => {
  const number = CASES.slice(0, index + 1).filter((other) => other.code === code).length;
  return { id: `${code}#${number}`, code, mutate };
});

/** Applies a mutation to a platform's fixture, runs the given checks, and returns the reported codes. */
function listReportedCodes(
  platform: PlatformName,
  mutate: FixtureMutation,
  codes: readonly string[],
): string[] {
  const fixture = new PlatformFixture(platform);
  mutate(fixture);
  const checks = DOCTOR_CHECKS.filter(({ code }) => codes.includes(code));
  const { findings } = runChecks(new DeploymentState(fixture.dumps), checks, { verbose: true });
  return [...new Set(findings.map(({ code }) => code))];
}

describe.each(PLATFORMS)("%s", (platform) => {
  test("runs every check and finds no findings in the unmodified layout", () => {
    const deployment = new DeploymentState(new PlatformFixture(platform).dumps);
    const { findings, skipped } = runChecks(deployment, DOCTOR_CHECKS, { verbose: true });
    expect({ findings, skipped }).toEqual({ findings: [], skipped: [] });
  });

  for (const { id, code, mutate } of sampleCases(NUMBERED_CASES)) {
    const isListed = ({ ids, platforms }: SilentCases) => ids.includes(id) && platforms.includes(platform);
    const silent = NOT_APPLICABLE.find(isListed);
    if (silent === undefined) {
      test(`${id} triggers its check`, () => {
        expect(listReportedCodes(platform, mutate, [code])).toEqual([code]);
      });
      continue;
    }
    // Listed cases also run, so that an outdated entry fails.
    test(`${id} does not apply: ${silent.reason}`, () => {
      const expected = silent.reportedBy === undefined ? [] : [silent.reportedBy];
      expect(listReportedCodes(platform, mutate, [code, ...expected])).toEqual(expected);
    });
  }
});

test.each(PLATFORM_CASES)(
  "%s: IC0616 is a warning for %s while no network has a VM",
  (platform, _fault, wrong) => {
    const fixture = new PlatformFixture(platform);
    wrong(fixture);
    const checks = DOCTOR_CHECKS.filter(({ code }) => code === "IC0616");
    expect(runChecks(new DeploymentState(fixture.dumps), checks).findings[0]?.severity).toBe("warning");
  },
);

test("every listed case exists", () => {
  const listed = NOT_APPLICABLE.flatMap(({ ids }) => ids);
  expect(NUMBERED_CASES.map(({ id }) => id)).toEqual(expect.arrayContaining(listed));
});
