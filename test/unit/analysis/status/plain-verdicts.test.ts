/** Tests that a summary covers blocked and waiting paths, and names each cause and step once. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listNextSteps } from "#analysis/status/next-steps";
import { computeStatus } from "#analysis/status/status";
import { summarizeStatus } from "#analysis/status/verdict";
import { buildTopology } from "#analysis/topology/index";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import { acl, addAcls, combine, setRouterPort } from "#test/harness/analysis/fixture-mutations";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { down, record } from "../doctor/cases/tunnels.ts";
import { setRoutes } from "../reachability/fixtures.ts";
import { createDeploymentWithVms } from "../trace/fixtures.ts";
import { withZones } from "./status-fixtures.ts";
import { buildTaggedTenants } from "./tagged-tenants.ts";

const load = ({ dumps }: { readonly dumps: DeploymentDumps }) => new DeploymentState(dumps);
const getTopology = (deployment: DeploymentState) =>
  buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS));

test("a healthy tenant's verdict counts its blocked paths, in status and in the web UI", () => {
  const open = load(createDeploymentWithVms());
  const closed = load(addAcls(2, "ls2", acl("to", "ip", "drop"))(createDeploymentWithVms()));
  const listVerdicts = (deployment: DeploymentState) => [
    summarizeStatus(computeStatus(deployment), true),
    getTopology(deployment).tenants[0]?.verdict,
  ];
  const counted = { state: "healthy", text: expect.stringMatching(/\b2 of 2 paths\b/) };
  expect(listVerdicts(closed)).toEqual([counted, counted]);
  for (const verdict of listVerdicts(open)) expect(verdict?.text).not.toMatch(/\d of \d/);
});

test("the blocked paths of a tenant by route tag count for it and its switch, but not for another tenant", async () => {
  const deployment = await buildTaggedTenants(addAcls(2, "r2-2-s0", acl("to", "ip", "drop")));
  const counts = getTopology(deployment).tenants.map(({ name, verdict }) => [
    name,
    verdict.text.match(/\d+ of \d+/)?.[0],
  ]);
  expect(Object.fromEntries(counts)).toEqual({ ts1: "2 of 4", "ts1/blue": "2 of 2", "ts1/red": undefined });
});

test("the total beside the blocked paths omits the paths that are not connected", () => {
  const addIpv6 = (n: 1 | 2) =>
    setRouterPort(n, `lr${n}-ls1`, { networks: [`10.0.${n}.1/24`, `fd00:${n}::1/64`] });
  const mutate = combine(addIpv6(1), addIpv6(2), addAcls(2, "ls2", acl("to", "ip4", "drop")));
  const status = computeStatus(load(mutate(createDeploymentWithVms())));
  expect(status.paths).toMatchObject({ blocked: 2, "not-connected": 2 });
  expect(summarizeStatus(status, true).text).toMatch(/\b2 of 2\b/);
});

test("paths wait for cron only if they lack nothing but routes, and are not known to have worked", () => {
  const baseline = load(createDeploymentWithVms());
  const unlearned = load(setRoutes(createDeploymentWithVms().runFromCron("az1", "on-time"), "drop"));
  expect(computeStatus(unlearned)).toMatchObject({ paths: { broken: 2 }, waitingPaths: 2 });
  expect(summarizeStatus(computeStatus(unlearned)).text).not.toContain("broken");
  expect(computeStatus(unlearned, { baseline }).waitingPaths).toBeUndefined();
  const overdue = setRoutes(createDeploymentWithVms().runFromCron("az1", "overdue"), "drop");
  expect(computeStatus(load(overdue)).waitingPaths).toBeUndefined();
  const newMac = setRouterPort(1, "lr1-ts1", { mac: "aa:aa:aa:aa:aa:09" });
  const outdated = computeStatus(load(newMac(createDeploymentWithVms().runFromCron("az1", "on-time"))));
  expect(outdated.paths?.broken).toBe(2);
  expect(outdated.waitingPaths).toBeUndefined();
});

test("suspects with the same fix share one step", () => {
  const fault = (program: string) =>
    ({ state: "failed", code: "IC0112", fix: [{ zone: null, argv: [program] }] }) as const;
  const steps = listNextSteps(withZones(fault("a"), fault("a"), fault("b")));
  expect(steps.map(({ text }) => text.match(/az\d/g))).toEqual([["az1", "az2"], ["az3"]]);
});

test("an unreachable IC database is one cause, with the zones that it leaves unknown", () => {
  const { dumps } = createDeploymentWithVms();
  const { causes } = getTopology(load({ dumps: { ...dumps, icSb: buildUnreachable("icSb") } }));
  expect(causes).toMatchObject([{ state: "unknown", zones: ["az1", "az2"] }]);
});

test("the number of further findings follows a zone's text once", () => {
  const fixture = createDeploymentWithVms().runFromCron("az1", "unknown");
  const { zones } = computeStatus(load(setRoutes(fixture, "drop")));
  expect(zones[0]?.text.match(/more finding/g)).toHaveLength(1);
});

test.each([
  [["nb", "sb"], "unreachable", true],
  [["nb", "sb"], "socket-denied", false],
  [["sb"], "unreachable", false],
] as const)(
  "if the controller and %j of a zone fail with %j, the fix is that of a lost site: %s",
  (databases, kind, isLost) => {
    const { dumps } = createDeploymentWithVms().setLiveness("az2", { controller: UNRESPONSIVE });
    const unreadable = Object.fromEntries(
      databases.map((name) => [name, { ...buildUnreachable(name), kind }]),
    );
    const zones = dumps.zones.map((zone, i) => (i === 1 ? { ...zone, ...unreadable } : zone));
    const { findings } = runChecks(load({ dumps: { ...dumps, zones } }), DOCTOR_CHECKS);
    const commands = findings.flatMap(({ fix }) => fix.map(({ argv }) => argv.join(" ")));
    expect(commands.includes("ovn-icctl az drain az2 --allow unreachable-zone=az2")).toBe(isLost);
    expect(commands.some((command) => command.includes("restart_ic"))).toBe(!isLost);
  },
);

test.each([
  [["nb", "sb"], true],
  [["sb"], false],
] as const)(
  "a zone whose %j are down has a next step, which is that of a lost site: %s",
  (databases, isLost) => {
    const { dumps } = createDeploymentWithVms();
    const down = Object.fromEntries(
      databases.map((name) => [name, { ...buildUnreachable(name), reason: "Connection refused" }]),
    );
    const zones = dumps.zones.map((zone, i) => (i === 1 ? { ...zone, ...down } : zone));
    const steps = listNextSteps(computeStatus(load({ dumps: { ...dumps, zones } })));
    expect(steps.map(({ text }) => text.includes("docs/recovery.md"))).toEqual([isLost]);
  },
);

test("a tunnel that is down to a zone whose databases do not respond has the fix of a lost site", () => {
  const { dumps } = combine(record("gw1", [down("gw2")]))(createDeploymentWithVms());
  const refuse = (name: "nb" | "sb") => ({ ...buildUnreachable(name), reason: "Connection refused" });
  const zones = dumps.zones.map((zone, i) =>
    i === 1 ? { ...zone, nb: refuse("nb"), sb: refuse("sb") } : zone,
  );
  const { findings } = runChecks(load({ dumps: { ...dumps, zones } }), DOCTOR_CHECKS);
  const finding = findings.find(({ code }) => code === "IC0112");
  expect(finding?.fix[0]?.argv.join(" ")).toBe("ovn-icctl az drain az2 --allow unreachable-zone=az2");
});
