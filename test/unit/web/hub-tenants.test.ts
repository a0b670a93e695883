// Tests that the topology and the pages of a hub's tenant hold that tenant and its service, and nothing of the others.
import { expect, test } from "vitest";
import type { TopologyDestination } from "#analysis/topology/model";
import { renderDot } from "#commands/icctl/subcommands/topology/dot";
import { countVerdicts } from "#web/model/paths";
import { findRoutePaths } from "#web/model/prefix-tenants";
import { TopologySearch } from "#web/model/search";
import { selectTenantFindings, selectTenantPaths } from "#web/model/tenants";
import { TopologyIndex } from "#web/model/topology-index";
import type { HubChanges } from "./tenant-hub.ts";
import { buildTenantHub, describeHub, LEAK } from "./tenant-hub.ts";

const OTHER_TENANTS = /blue|green|r1-2|r2-2|10\.22\.|10\.33\./;

const listPairs = (paths: readonly TopologyDestination[]) =>
  [
    ...new Set(
      paths.flatMap((to) => to.sources.map((from) => `${from.router} ${to.router} ${from.verdict}`)),
    ),
  ].sort();

test("each tenant has its own ports, paths and findings", async () => {
  const index = new TopologyIndex(describeHub(await buildTenantHub({ blue: { isDisabled: true } })));
  const describe = (name: string) => ({
    state: index.findTenant(name)?.verdict.state,
    ports: index.getSharedPorts(name).map(({ port }) => port.name),
    paths: listPairs(selectTenantPaths(index.topology.destinations, [name])),
    codes: index.getErrorsAndWarnings(index.findTenant(name) ?? { findings: [] }).map(({ code }) => code),
  });
  expect(describe("ts1/red")).toEqual({
    state: "healthy",
    ports: ["ts1-r1-1"],
    paths: ["r1-1 r2-1 reachable", "r2-1 r1-1 reachable"],
    codes: [],
  });
  expect(describe("ts1/blue")).toMatchObject({ state: "failed", ports: ["ts1-r1-2"], codes: ["IC0412"] });
  const drawn = index.getSharedPorts("ts1/red");
  expect(drawn.map(({ transit }) => index.getPortsState(transit, drawn))).toEqual(["healthy"]);
});

test("a router's page has neither the paths, the routes nor the ports of a tenant that it is not meant to reach", async () => {
  const index = new TopologyIndex(describeHub(await buildTenantHub()));
  const ports = index.getPorts("az1", "r1-1");
  const shown = [
    listPairs(index.getRouterPaths("az1", "r1-1")),
    index.getPeerPorts(ports).map(({ port }) => port),
    index.getIncomingRoutes(ports).map(({ route }) => route.prefix),
    index.getOutgoingRoutes(ports).map((route) => index.getOutcomes(route)),
  ];
  for (const part of shown) expect(part).not.toEqual([]);
  expect(JSON.stringify(shown)).not.toMatch(OTHER_TENANTS);
});

test.each([false, true])(
  "the topology of one tenant names no other (blue has failed: %s)",
  async (isDisabled) => {
    const topology = describeHub(await buildTenantHub({ blue: { isDisabled } }), "az1/r1-1");
    expect(topology.state).toBe("healthy");
    expect(new Set(topology.networks.map(({ router }) => router))).toEqual(new Set(["r1-1", "r2-1"]));
    expect(JSON.stringify(topology) + renderDot(topology)).not.toMatch(OTHER_TENANTS);
  },
);

test.each(["10.0.0.0/8", "0.0.0.0/0"])(
  "the paths of a tenant's route to %s end in that tenant",
  async (prefix) => {
    const index = new TopologyIndex(describeHub(await buildTenantHub()));
    const paths = findRoutePaths(index, prefix, index.getRoutesFromPort("ts1-r1-1"));
    expect(listPairs(paths)).toEqual(["r2-1 r1-1 reachable"]);
  },
);

test("another tenant's equal prefix does not hide a routed network", async () => {
  const red = { static_routes: [{ ip_prefix: "10.22.0.0/24", nexthop: "10.11.0.10" }] };
  const search = new TopologySearch(new TopologyIndex(describeHub(await buildTenantHub({ red }))));
  const tenants = search.find("10.22.0.7").flatMap(({ network }) => network?.tenants ?? []);
  expect(tenants.sort()).toEqual(["ts1/blue", "ts1/red"]);
});

test("a source with several networks refers to the list of their prefixes", async () => {
  const { destinations, prefixLists } = describeHub(await buildTenantHub());
  const source = destinations.flatMap(({ sources }) => sources).find(({ router }) => router === "r1-1");
  expect(prefixLists[source?.prefixList ?? -1]).toEqual(["10.11.0.0/24", "10.11.1.0/24", "10.11.2.0/24"]);
});

test("the topology of one tenant has the name of a tenant that it reaches by mistake, but not its networks", async () => {
  const topology = describeHub(await buildTenantHub(LEAK), "az1/r1-1");
  const getReach = (name: string) => topology.tenants.find((own) => own.name === name)?.reach;
  expect(getReach("ts1/red")?.reaches).toEqual([
    { tenant: "ts1/az2/r2-1", state: "reachable", isIntended: true },
    { tenant: "ts1/green", state: "reachable", isIntended: false },
  ]);
  expect(getReach("ts1/az2/r2-1")?.reaches.map(({ tenant }) => tenant)).toEqual(["ts1/red"]);
  expect(JSON.stringify([topology.destinations, topology.networks, topology.transits])).not.toMatch(/r2-2/);
});

const loseGateway =
  (n: number): HubChanges["change"] =>
  (fixture) =>
    fixture.set(`az${n}.sb`, "Chassis", `gw${n}`, { other_config: { "is-interconn": "false" } });

test.each<[string, HubChanges, string, RegExp]>([
  ["a leak from the tenant", { blue: { transitOptions: {} } }, "IC0662", /10\.(11|33)\./],
  ["a leak to the tenant", { green: { transitOptions: {} } }, "IC0662", /10\.(11|33)\./],
  ["the loss of its gateway", { change: loseGateway(1) }, "IC0101", /10\.(11|33)\.|r1-1|r2-2/],
  ["the loss of the service's gateway", { change: loseGateway(2) }, "IC0101", /10\.(11|33)\.|r1-1|r2-2/],
])("after %s, the findings of a tenant have no data of the others", async (_title, changes, code, others) => {
  const deployment = await buildTenantHub(changes);
  const [selected, whole] = [describeHub(deployment, "az1/r1-2"), describeHub(deployment)];
  expect(selected.findings.map((finding) => finding.code)).toContain(code);
  expect(JSON.stringify([selected.findings, selected.zones, selected.nextSteps])).not.toMatch(others);
  const [page] = whole.tenants.flatMap((own) =>
    own.name === "ts1/blue" ? selectTenantFindings(whole, own) : [],
  );
  expect(page?.findings.map((finding) => finding.code)).toContain(code);
  const shown = page?.findings.map(({ text, fix, occurrences }) => [text, fix, occurrences]);
  expect(JSON.stringify([shown, page?.nextSteps])).not.toMatch(others);
});

test("a route that waits for cron degrades only its own tenant", async () => {
  const change: HubChanges["change"] = (fixture) => fixture.runFromCron("az1", "on-time");
  const before = await buildTenantHub({ change });
  const changed = await buildTenantHub({ change, blue: { networks: ["10.22.0.1/24", "10.22.1.1/24"] } });
  const zones = [...changed.rows.zones.slice(0, 1), ...before.rows.zones.slice(1)];
  const deployment = before.withRows({ zones });
  expect(describeHub(deployment, "az1/r1-2").state).toBe("degraded");
  const red = describeHub(deployment, "az1/r1-1");
  expect(red.state).toBe("healthy");
  expect(JSON.stringify(red)).not.toMatch(OTHER_TENANTS);
});

test("paths within a zone are counted, and delivered requests are not counted as blocked", async () => {
  const blue = { static_routes: [{ ip_prefix: "10.11.0.0/24", nexthop: "169.254.1.1" }] };
  const { destinations } = describeHub(await buildTenantHub({ blue }));
  const countLocal = (zone: string) =>
    Object.fromEntries(
      countVerdicts(
        destinations.filter((to) => to.zone === zone),
        zone,
      ),
    );
  expect(countLocal("az1")).toMatchObject({ "one-way-leak": 1 });
  expect(countLocal("az2")).toEqual({ reachable: 2 });
});

test("a router that has lost its port stays in its tenant, with its broken paths and its fix", async () => {
  const deployment = await buildTenantHub({
    change: (fixture) =>
      fixture
        .drop("az1.nb", "Logical_Switch_Port", "ts1-r1-1")
        .drop("az1.sb", "Port_Binding", "ts1-r1-1")
        .set("az1.nb", "Logical_Switch", "ts1", { ports: ["ts1-r1-2", "ts1-r2-1", "ts1-r2-2"] }),
  });
  const index = new TopologyIndex(describeHub(deployment));
  const [result] = new TopologySearch(index).find("10.11.0.10");
  expect([...(result?.health?.paths.keys() ?? [])]).toEqual(["broken"]);
  const tenants = result?.network?.tenants.flatMap((name) => index.findTenant(name) ?? []) ?? [];
  expect(tenants).toMatchObject([{ transit: "ts1", verdict: { state: "failed" } }]);
  expect(index.getFindings(...tenants).flatMap(({ fix }) => fix)).not.toEqual([]);
  expect(index.findTenant("ts1/blue")).toMatchObject({ verdict: { state: "healthy" }, nextSteps: [] });
});
