// Tests the findings and the next steps for a zone whose databases are not configured.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture, UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { setRoutes } from "../reachability/fixtures.ts";

function viewFromAz1({ dumps }: DeploymentFixture): DeploymentState {
  const liveness = dumps.liveness && {
    ...dumps.liveness,
    zones: dumps.liveness.zones.map((zoneLiveness) =>
      zoneLiveness.zone === "az1" ? zoneLiveness : { ...zoneLiveness, configIndex: null },
    ),
  };
  return new DeploymentState({ ...dumps, liveness, zones: dumps.zones.filter(({ name }) => name === "az1") });
}

const diagnose = (fixture: DeploymentFixture) => runChecks(viewFromAz1(fixture), DOCTOR_CHECKS).findings;

const withoutPeerRoutes = (...own: { ip_prefix: string; nexthop: string }[]) =>
  setRoutes(new DeploymentFixture(), "drop", ...own).drop("ic.sb", "Route", "az2");

test("a peer with a port but no routes gets a note", () => {
  expect(diagnose(new DeploymentFixture())).toEqual([]);
  expect(diagnose(withoutPeerRoutes())).toMatchObject([
    { code: "IC0601", severity: "note", zone: "az2", fix: [], contact: { zone: "az2" } },
  ]);
});

test("a peer without routes gets no note if a static route leads to it", () => {
  const fixture = withoutPeerRoutes({ ip_prefix: "10.0.2.0/24", nexthop: "169.254.100.2" });
  expect(diagnose(fixture).map(({ code }) => code)).not.toContain("IC0601");
});

const withUnboundPort = () =>
  new DeploymentFixture()
    .set("ic.sb", "Port_Binding", "ts1-az2", { gateway: "" })
    .set("az1.sb", "Port_Binding", "ts1-az2", { chassis: null });
const withSilentController = () => new DeploymentFixture().setLiveness("az2", { controller: UNRESPONSIVE });

test.each([
  ["an unbound port", withUnboundPort],
  ["a silent controller", withSilentController],
])("%s of a peer has a message instead of commands in the peer", (_, create) => {
  const [finding] = diagnose(create());
  expect(finding?.contact).toEqual({ zone: "az2", message: expect.stringContaining(finding?.text ?? "") });
  expect(finding?.fix.filter(({ zone }) => zone === "az2")).toEqual([]);
  expect(computeStatus(viewFromAz1(create())).zones[1]).toMatchObject({
    state: "failed",
    contact: finding?.contact,
  });
});

test("a fault of a configured zone has commands and no message", () => {
  const [finding] = runChecks(new DeploymentState(withSilentController().dumps), DOCTOR_CHECKS).findings;
  expect(finding).toMatchObject({ fix: [{ zone: "az2" }] });
  expect(finding?.contact).toBeUndefined();
});

test.each([
  [[], undefined],
  [["icNb"], "While IC-NB is down, changes do not propagate, and gateways may be unable to fail over."],
  [
    ["icNb", "icSb"],
    "While the IC databases are down, changes do not propagate, and gateways cannot fail over.",
  ],
] as const)("status and doctor state the effect of the unreachable databases %j", (databases, impact) => {
  const away = Object.fromEntries(databases.map((name) => [name, buildUnreachable(name)]));
  const deployment = new DeploymentState({ ...new DeploymentFixture().dumps, ...away });
  expect(computeStatus(deployment).ic.impact).toBe(impact);
  expect(runChecks(deployment, DOCTOR_CHECKS).icImpact).toBe(impact);
});
