// Tests on random deployments that tenants are independent, and that all selections agree with the whole.
import { beforeAll, describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listRoutes } from "#analysis/explain/index";
import { mayWork } from "#analysis/paths/total-loss";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { listGateways } from "#analysis/status/gateways";
import { listSelectedPaths } from "#analysis/status/selected-findings";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { buildStatusResults } from "#commands/icctl/health/results";
import { DomainMembers } from "#commands/icctl/subcommands/watch/domain-members";
import { selectStoredRows } from "#deployment/reader/read-deployment";
import { ScopeTracker } from "#deployment/scope/scope-tracker";
import { selectDomains, selectDomainsInBoth } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { exportManifest } from "#operations/manifest/export";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import {
  buildPlannedDeployment,
  createRandomPlan,
  listPlannedRouters,
  SERVICE,
  TENANT_FAULTS,
} from "#test/harness/analysis/random-tenants";
import { RUNS_ALL_COMBINATIONS } from "#test/harness/combinations";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { omitNb } from "../monitoring/follower.ts";

const ROUNDS = RUNS_ALL_COMBINATIONS ? 2 : 1;

const getSelector = (tenant: TenantPlan): DomainSelector => ({
  routers: listPlannedRouters(tenant).slice(0, 1),
});

/** Returns what the commands report about a selection. */
function observe(all: DeploymentState, selector: DomainSelector, baseline?: DeploymentState) {
  const deployment = selectDomains(all, selector);
  const options = baseline ? { baseline: selectDomains(baseline, selector) } : {};
  const { state, zones, transits, detachedRouters } = computeStatus(deployment, options);
  const { findings } = diagnoseDeployment(deployment, options);
  const { tenants } = buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS, options));
  return {
    status: { state, zones: zones.map((zone) => zone.state), transits, detachedRouters },
    // The note that a switch connects only one zone is about the hub, which the tenants share.
    findings: findings
      .filter(({ id }) => id !== "IC0303:hub")
      .map(({ id, severity, text, fix }) => ({ id, severity, text, fix })),
    manifest: exportManifest(all, selector),
    pages: tenants.map(({ name, verdict }) => [name, verdict.state]),
  };
}

/** Gives a router port of az1 a standby gateway, which has taken the port over. */
function failOver(port: string, table: "Gateway_Chassis" | "HA_Chassis"): FixtureMutation {
  return (fixture) => {
    addChassis("gw3", "registered")(fixture);
    const names = ["gw1", "gw3"];
    fixture
      .add(
        "az1.nb",
        table,
        ...names.map((name, i) => ({
          _uuid: name,
          ...(table === "Gateway_Chassis" && { name }),
          chassis_name: name,
          priority: 9 - i,
        })),
      )
      .set("az1.sb", "Port_Binding", `cr-${port}`, { chassis: "gw3" });
    if (table === "HA_Chassis")
      fixture.add("az1.nb", "HA_Chassis_Group", { name: "group", ha_chassis: names });
    else fixture.drop("az1.nb", table, port);
    const columns = table === "HA_Chassis" ? { ha_chassis_group: "group" } : { gateway_chassis: names };
    fixture.set("az1.nb", "Logical_Router_Port", port, columns);
  };
}

/** Selects routing domains as the library does, as a command does from files and from servers, and with a baseline. */
function selectInEveryWay(all: DeploymentState, selector: DomainSelector): Record<string, DeploymentState> {
  const live = new ScopeTracker(() => undefined, false).search(all, selector);
  if ("missing" in live) throw new Error("a search of all rows lacks rows");
  return {
    library: selectDomains(all, selector),
    files: selectStoredRows(all, { domains: selector }, all),
    servers: live.state,
    baseline: selectDomainsInBoth({ before: all, now: all }, selector).now,
  };
}

/** Lists the routers whose names occur in a result, alone or in the names of their ports and switches. */
const listMentioned = (result: unknown) =>
  [...new Set(JSON.stringify(result).match(/\b(?:(?:red|blue|gold|teal)[12]|svc)\b/g))].sort();

describe.each(Array.from({ length: ROUNDS }, (_, i) => SEED + i))("with the seed %i", (seed) => {
  const random = createRandom(seed);
  const plan = createRandomPlan(random);
  // The assertion is safe because a plan has at least three tenants.
  const [a, b, ...others] = plan.tenants as [TenantPlan, TenantPlan, ...TenantPlan[]];
  const replaceB = (...replacement: TenantPlan[]): DeploymentPlan => ({
    ...plan,
    tenants: [a, ...replacement, ...others],
  });
  // With an open filter, the two tenants exchange packets.
  const fault = pickRandom(
    random,
    TENANT_FAULTS.filter((own) => own !== "open-filter"),
  );

  let healthy: DeploymentState;
  /** The results for tenant `a` while all tenants are healthy. */
  let observed: ReturnType<typeof observe>;
  let healthyStates: ReturnType<typeof getStates>;
  const getStates = (all: DeploymentState) =>
    computeStatus(all, { baseline: healthy }).transits.filter(({ name }) => name.includes(a.name));
  beforeAll(async () => {
    healthy = await buildPlannedDeployment(plan);
    observed = observe(healthy, getSelector(a));
    healthyStates = getStates(healthy);
  });

  test.each<[string, DeploymentPlan]>([
    ["removing", replaceB()],
    [`breaking (${fault})`, replaceB({ ...b, fault })],
    ["readdressing", replaceB({ ...b, octet: a.octet + 1, hubOctet: 77 })],
  ])("%s another tenant changes no answer", async (_title, changed) => {
    const after = await buildPlannedDeployment(changed);
    expect(observed.status.state, JSON.stringify(plan)).toBe("healthy");
    expect(observe(after, getSelector(a), healthy), JSON.stringify(plan)).toEqual(observed);
    expect(getStates(after), JSON.stringify(plan)).toEqual(healthyStates);
  });

  // Only the rows of `b`, which is alone in its routing domain, show a failover.
  const isolated: DeploymentPlan = {
    ...plan,
    tenants: [{ ...a, uses: "private" }, { ...b, uses: "private", zone: 1 }, ...others],
  };
  const port = `lrp-${b.name}1-ts-${b.name}`;
  test.each<[string, () => Promise<DeploymentState>]>([
    ["the failover of one port", () => buildPlannedDeployment(isolated, failOver(port, "Gateway_Chassis"))],
    ["the failover of one HA group", () => buildPlannedDeployment(isolated, failOver(port, "HA_Chassis"))],
    ["a stopped controller", () => buildPlannedDeployment(isolated, (own) => own.stopController("az2"))],
    ["an unreadable NB", async () => omitNb(await buildPlannedDeployment(isolated), "az2")],
  ])("no selection calls a tenant healthy that is unknown after %s", async (_title, build) => {
    const all = await build();
    const unknown = computeStatus(all).transits.filter(({ state }) => state === "unknown");
    expect(unknown.map(({ name }) => name)).toContain(`ts-${a.name}`);
    const selections = {
      ...selectInEveryWay(all, { switches: [`ts-${a.name}`] }),
      router: selectDomains(all, { routers: [`az1/${a.name}1`] }),
    };
    const results = Object.entries(selections).map(([way, deployment]) => ({
      way,
      tenants: computeStatus(deployment).transits,
    }));
    const diagnosis = runChecks(all, DOCTOR_CHECKS);
    for (const zone of all.zones.keys()) {
      const { status } = buildStatusResults({ deployment: all, diagnosis, mutes: [], mutedCount: 0 }, [zone]);
      results.push({ way: zone, tenants: status.transits });
    }
    for (const { way, tenants } of results) {
      const healthy = tenants.filter(
        ({ name, state }) => state === "healthy" && unknown.some((own) => own.name === name),
      );
      expect(healthy, `${way} ${JSON.stringify(isolated)}`).toEqual([]);
    }
  });

  test("the paths of an unreadable zone stay in the counts of each tenant", () => {
    const count = (deployment: DeploymentState) => {
      const groups = listSelectedPaths(deployment).filter(mayWork);
      return groups.flatMap(({ sources, destinations }) =>
        sources.flatMap((from) =>
          destinations.map((to) => `${from.zone} ${from.prefix} ${to.zone} ${to.prefix}`),
        ),
      );
    };
    for (const zone of healthy.zones.keys())
      expect(count(omitNb(healthy, zone)), JSON.stringify([zone, plan])).toEqual(
        expect.arrayContaining(count(healthy)),
      );
  });

  test("every command selects the same routers for a router, and for the name of its tenant", () => {
    const own = listPlannedRouters(a).map((name) => name.slice("azN/".length));
    const expected = [...own, ...(a.uses === "private" ? [] : [SERVICE])].sort();
    const names = computeStatus(healthy).transits.flatMap(({ name }) => (name.includes(a.name) ? name : []));
    const selectors = [
      ...listPlannedRouters(a).map((name) => ({ routers: [name] })),
      ...names.map((name) => ({ switches: [name] })),
    ];
    expect(names).not.toEqual([]);
    for (const selector of selectors as DomainSelector[]) {
      const deployment = selectDomains(healthy, selector);
      const watched = new DomainMembers(selector.switches, selector.routers);
      watched.update(healthy);
      const results = {
        paths: listSelectedPaths(deployment).map(({ sources, destinations }) => [sources, destinations]),
        routes: listRoutes(deployment),
        gateways: listGateways(deployment).ports,
        topology: buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS)),
        watch: [...healthy.loadedZones].flatMap(([zone, { view }]) =>
          [...view.nb.Logical_Router].flatMap(({ name }) => (watched.hasRouter(zone, name) ? name : [])),
        ),
      };
      const context = JSON.stringify([selector, plan]);
      for (const [command, result] of Object.entries(results))
        expect(listMentioned(result), `${command} ${context}`).toEqual(expected);
      expect(
        listMentioned(
          Object.values(exportManifest(healthy, selector).zones ?? {}).map((zone) =>
            Object.keys(zone?.routers ?? {}),
          ),
        ),
        context,
      ).toEqual(own.toSorted());
      expect(observe(healthy, selector).status, context).toEqual(observed.status);
    }
  });
});
