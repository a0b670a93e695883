// Tests on random deployments that tenants are independent, and that all commands select the same routers.
import { describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { listRoutes } from "#analysis/explain/index";
import { diagnoseDeployment } from "#analysis/status/diagnose-deployment";
import { listGateways } from "#analysis/status/gateways";
import { listSelectedPaths } from "#analysis/status/selected-findings";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { DomainMembers } from "#commands/icctl/subcommands/watch/domain-members";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { exportManifest } from "#operations/manifest/export";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import {
  buildPlannedDeployment,
  createRandomPlan,
  listPlannedRouters,
  SERVICE,
  TENANT_FAULTS,
} from "#test/harness/analysis/random-tenants";
import { createRandom, pickRandom, SEED } from "#test/harness/random";

const ROUNDS = 2;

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

  test.each<[string, DeploymentPlan]>([
    ["removing", replaceB()],
    [`breaking (${fault})`, replaceB({ ...b, fault })],
    ["readdressing", replaceB({ ...b, octet: a.octet + 1, hubOctet: 77 })],
  ])("%s another tenant changes no answer", async (_title, changed) => {
    const [before, after] = [await buildPlannedDeployment(plan), await buildPlannedDeployment(changed)];
    const expected = observe(before, getSelector(a));
    expect(expected.status.state, JSON.stringify(plan)).toBe("healthy");
    expect(observe(after, getSelector(a), before), JSON.stringify(plan)).toEqual(expected);
    const getStates = (all: DeploymentState) =>
      computeStatus(all, { baseline: before }).transits.filter(({ name }) => name.includes(a.name));
    expect(getStates(after), JSON.stringify(plan)).toEqual(getStates(before));
  });

  test("every command selects the same routers for a router, and for the name of its tenant", async () => {
    const all = await buildPlannedDeployment(plan);
    const own = listPlannedRouters(a).map((name) => name.slice("azN/".length));
    const expected = [...own, ...(a.uses === "private" ? [] : [SERVICE])].sort();
    const names = computeStatus(all).transits.flatMap(({ name }) => (name.includes(a.name) ? name : []));
    const selectors = [
      ...listPlannedRouters(a).map((name) => ({ routers: [name] })),
      ...names.map((name) => ({ switches: [name] })),
    ];
    expect(names).not.toEqual([]);
    for (const selector of selectors as DomainSelector[]) {
      const deployment = selectDomains(all, selector);
      const watched = new DomainMembers(selector.switches, selector.routers);
      watched.update(all);
      const results = {
        paths: listSelectedPaths(deployment).map(({ sources, destinations }) => [sources, destinations]),
        routes: listRoutes(deployment),
        gateways: listGateways(deployment).ports,
        topology: buildTopology(deployment, runChecks(deployment, DOCTOR_CHECKS)),
        watch: [...all.loadedZones].flatMap(([zone, { view }]) =>
          [...view.nb.Logical_Router].flatMap(({ name }) => (watched.hasRouter(zone, name) ? name : [])),
        ),
      };
      const context = JSON.stringify([selector, plan]);
      for (const [command, result] of Object.entries(results))
        expect(listMentioned(result), `${command} ${context}`).toEqual(expected);
      expect(
        listMentioned(
          Object.values(exportManifest(all, selector).zones ?? {}).map((zone) =>
            Object.keys(zone?.routers ?? {}),
          ),
        ),
        context,
      ).toEqual(own.toSorted());
      expect(observe(all, selector).status, context).toEqual(observe(all, getSelector(a)).status);
    }
  });
});
