/** Tests that the work of each analysis is linear in the number of tenants that share a provider switch. */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { IncrementalHealth } from "#analysis/monitoring/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { listGateways } from "#analysis/status/gateways";
import { computeStatus } from "#analysis/status/status";
import { runSteps } from "#core/util/steps";
import { DeploymentState } from "#deployment/state/deployment-state";
import { countCallsForBoth } from "#test/harness/analysis/call-counts";
import type { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { addSwitchPorts } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { addChassis } from "#test/unit/deployment/gateway-mutations";
import { buildTenantFixture, getTenantNames } from "./doctor/tenant-fixture.ts";
import { TIMEOUT_MS } from "./monitoring/follower.ts";

// On a real clock, the load would decide into how many rounds the monitor divides its start.
beforeEach(() => void vi.useFakeTimers({ toFake: ["performance"] }));
afterEach(() => void vi.useRealTimers());

/** The monitor needs at least 16 tenants to divide the deployment into shards. */
const TENANTS = 24;

/** The files that visit the ports of the provider switch once for each shard of the monitor, and not for each trace. */
const SCANS_PER_SHARD = /\/(?:health-summary|row-domains|switch-acls)\./;

/** Gives a tenant's router a gateway port with SNAT and a default route. Returns the name of the switch port. */
function addUplink(fixture: DeploymentFixture, n: 1 | 2, tenant: number): string {
  const [nb, sb] = [`az${n}.nb`, `az${n}.sb`] as const;
  const { router, port } = getTenantNames(tenant, n);
  const [name, link, address] = [`${router}-ext`, `public-${router}`, `198.18.${n}.${tenant + 1}`];
  const mac = `0a:00:0e:00:0${n}:${tenant.toString(16).padStart(2, "0")}`;
  const learned = tenant === 1 ? `10.0.${3 - n}.1/24` : router;
  fixture
    .add(nb, "Gateway_Chassis", { name, chassis_name: `gw${n}`, priority: 1 })
    .add(nb, "Logical_Router_Port", { name, mac, networks: [`${address}/24`], gateway_chassis: [name] })
    .add(nb, "Logical_Switch_Port", {
      name: link,
      type: "router",
      addresses: ["router"],
      options: { "router-port": name },
    })
    .add(nb, "NAT", {
      _uuid: name,
      type: "snat",
      external_ip: address,
      logical_ip: `10.0.${n}.0/24`,
      gateway_port: name,
    })
    .add(nb, "Logical_Router_Static_Route", { _uuid: name, ip_prefix: "0.0.0.0/0", nexthop: `198.18.${n}.1` })
    .set(nb, "Logical_Router", router, {
      ports: [port, `${router}-ls1`, name],
      nat: [name],
      static_routes: [learned, name],
    })
    .add(
      sb,
      "Port_Binding",
      { logical_port: link, type: "patch", datapath: "public", tunnel_key: tenant + 1 },
      { logical_port: name, type: "patch", datapath: router, tunnel_key: 20 },
      {
        logical_port: `cr-${name}`,
        type: "chassisredirect",
        datapath: router,
        tunnel_key: 21,
        chassis: `gw${n}`,
      },
    );
  return link;
}

/** Gives the transit ports of az1 a standby gateway, so that the list of gateways evaluates a failover. */
function addStandby(fixture: DeploymentFixture, tenants: number): void {
  addChassis("gw3", "registered")(fixture);
  for (let tenant = 1; tenant <= tenants; tenant++) {
    const { port } = getTenantNames(tenant, 1);
    fixture
      .add("az1.nb", "Gateway_Chassis", { name: `${port}-gw3`, chassis_name: "gw3", priority: 0 })
      .set("az1.nb", "Logical_Router_Port", port, { gateway_chassis: [port, `${port}-gw3`] });
  }
}

/** Builds tenants whose routers share one provider switch in each zone. The provider networks are not advertised, and only that of az2 has a VM. */
function buildDeployment(tenants: number): DeploymentState {
  const fixture = buildTenantFixture(tenants);
  for (const n of [1, 2] as const) {
    const links = Array.from({ length: tenants }, (_, i) => addUplink(fixture, n, i + 1));
    const options = { network_name: "physical" };
    fixture
      .set(`az${n}.nb`, "NB_Global", `az${n}`, { options: { "ic-route-denylist": "198.18.0.0/15" } })
      .add(`az${n}.nb`, "Logical_Switch_Port", {
        name: "provider",
        type: "localnet",
        addresses: ["unknown"],
        options,
      })
      .add(`az${n}.nb`, "Logical_Switch", { name: "public", ports: ["provider", ...links] })
      .add(`az${n}.sb`, "Datapath_Binding", {
        _uuid: "public",
        tunnel_key: 20_000,
        nb_uuid: labelToUuid("nb", "Logical_Switch", "public"),
      });
  }
  addSwitchPorts(2, "public", { name: "host", addresses: ["0a:00:0f:00:00:01 198.18.2.250"] })(fixture);
  addStandby(fixture, tenants);
  return new DeploymentState(fixture.dumps);
}

function startMonitor(deployment: DeploymentState): void {
  const monitor = new IncrementalHealth(TIMEOUT_MS);
  // The first result can take several rounds.
  while (!monitor.isComplete) runSteps(monitor.evaluate(deployment, []));
}

test("each tenant is traced only to the provider network that has a VM", () => {
  const { groups } = analyzeReachability(buildDeployment(3));
  const prefixes = groups.flatMap(({ destinations }) => destinations.map(({ prefix }) => prefix));
  expect(prefixes.filter((prefix) => prefix === "198.18.2.0/24")).toHaveLength(3);
  expect(prefixes).not.toContain("198.18.1.0/24");
});

test.for<[string, (deployment: DeploymentState) => unknown, RegExp?]>([
  ["the status", (deployment) => computeStatus(deployment)],
  ["the list of gateways", listGateways],
  ["the monitor's start", startMonitor, SCANS_PER_SHARD],
])(
  "twice as many tenants on a provider switch at most double the work for %s",
  async ([, analyze, exempt]) => {
    const deployments = [buildDeployment(TENANTS), buildDeployment(2 * TENANTS)] as const;
    const [before, after] = await countCallsForBoth(deployments, analyze);
    expect(before.size).toBeGreaterThan(500);
    // A function that is called for each pair of tenants has four times as many calls. Sorting stays below a factor of 3.
    const quadratic = [...after].filter(
      ([name, calls]) => calls > TENANTS ** 2 && calls > 3 * (before.get(name) ?? 0),
    );
    expect(quadratic.filter(([name]) => !exempt?.test(name))).toEqual([]);
  },
);
