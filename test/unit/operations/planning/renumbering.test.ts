import { expect, test } from "vitest";
import { formatReservationKey } from "#core/model/index";
import type { DatabaseEdit } from "#core/model/tables/database-edit";
import { attachRouter } from "#operations/attach/attach-router";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addLoadBalancers,
  addNat,
  addPolicies,
  addRoutes,
  addSwitchPorts,
  nat,
  route,
  setRouterPort,
} from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { addRouter, cacheDeployments, useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { withdrawPort } from "#test/unit/analysis/doctor/cases/ports";

const createBareDeployment = useRuleDeployments();

const [OLD, NEW] = ["169.254.100.0/24", "100.64.0.0/24"];

/** Builds a manifest for ts1. `ports` has the port of lrN in azN, or null to omit it. */
function describeSwitch(
  subnet: string | null,
  ports: (AttachmentManifest | null)[] = [{}, {}],
  name = "red",
): Manifest {
  const zones = ports.flatMap((port, i) =>
    port === null
      ? []
      : [[`az${i + 1}`, { routers: { [`lr${i + 1}`]: { transit_switches: { ts1: port } } } }]],
  );
  const switches = subnet && { transit_switches: { ts1: { shared: true, other_config: { subnet } } } };
  return { version: 1, name, ...switches, zones: Object.fromEntries(zones) };
}

const apply = (
  deployment: PlannedDeployment,
  manifest: Manifest | Manifest[],
  more: ApplyManifestOptions = {},
) => deployment.run((session, options) => applyManifest(session, manifest, { ...options, ...more }));

const setSwitch =
  (columns: Record<string, unknown>): FixtureMutation =>
  (fixture) =>
    fixture.set("ic.nb", "Transit_Switch", "ts1", columns);
const setNetworks = (n: 1 | 2, ...networks: string[]) => setRouterPort(n, `lr${n}-ts1`, { networks });

const listNetworks = (deployment: PlannedDeployment) =>
  [1, 2].map((n) =>
    deployment.getView(`az${n}`).nbIndexes.routerPortByName.get(`lr${n}-ts1`)?.networks.join(" "),
  );
const selectStranded = (errors: string[]) => errors.filter((text) => text.includes("outside the subnets"));

const AZ2_PORT = /^az2: port lr2-ts1 .* 169\.254\.100\.2,/;

const reserve = (address: string, owner: string) =>
  setSwitch({ external_ids: { [formatReservationKey(address)]: owner } });

const createDeployment = cacheDeployments((...mutations: FixtureMutation[]) =>
  createBareDeployment(setSwitch({ other_config: { subnet: OLD } }), ...mutations),
);

const ADDRESS = "169.254.100.9/24";
const listInterruptions = (warnings: string[]) =>
  warnings.filter((text) => text.includes("interrupts the traffic on ts1"));

test.each<[string, AttachmentManifest, FixtureMutation[], number]>([
  ["a listed address", { networks: [ADDRESS] }, [], 1],
  ["a listed MAC", { mac: "02:00:00:00:00:09" }, [], 1],
  ["an added address", { networks: ["169.254.100.1/24", ADDRESS] }, [], 0],
  [
    "the address of a disabled port",
    { networks: [ADDRESS] },
    [setRouterPort(1, "lr1-ts1", { enabled: false })],
    0,
  ],
])("the warnings about an interruption by %s", async (_, port, mutations, count) => {
  const { warnings } = await apply(await createDeployment(...mutations), describeSwitch(null, [port]));
  expect(listInterruptions(warnings)).toHaveLength(count);
});

test("attach also warns about the interruption by a new address", async () => {
  const spec = { zone: "az1", router: "lr1", transit: "ts1", addresses: [ADDRESS] };
  const deployment = await createDeployment();
  const { warnings } = await deployment.run((session, options) => attachRouter(session, spec, options));
  expect(listInterruptions(warnings)).toHaveLength(1);
});

test("a new subnet moves the ports, their reservations and the learned next hops, and a second run changes nothing", async () => {
  const deployment = await createDeployment(reserve("169.254.100.1/24", "az1/lr1"));
  const { targets, errors, warnings } = await apply(deployment, describeSwitch(NEW));
  expect({ targets, errors }).toEqual({ targets: ["icNb", "az1.nb", "az2.nb"], errors: [] });
  expect(warnings).toContainEqual(expect.stringContaining("renumbering 2 ports"));
  expect(deployment.getReservations("ts1")).toEqual({
    "100.64.0.1/24": "az1/lr1",
    "100.64.0.2/24": "az2/lr2",
  });
  expect(deployment.getAttachment("az1", "lr1", "ts1")).toMatchObject({
    networks: ["100.64.0.1/24"],
    mac: "aa:aa:aa:aa:aa:01",
  });
  expect([...deployment.getView("az1").nb.Logical_Router_Static_Route]).toMatchObject([
    { nexthop: "100.64.0.2" },
  ]);
  expect((await apply(deployment, describeSwitch(NEW))).targets).toEqual([]);
});

const DUAL_STACK = [
  setSwitch({ other_config: { subnet: `${OLD},fd00:1::/64` } }),
  setNetworks(1, "169.254.100.1/24", "fd00:1::a/64"),
  setNetworks(2, "169.254.100.2/24", "fd00:1::b/64"),
];
const UNMOVED = ["169.254.100.1/24", "169.254.100.2/24"];

test.each<[string, string, FixtureMutation[], string[]]>([
  ["a wider subnet", "169.254.0.0/16", [], UNMOVED],
  ["an added subnet", `${NEW},${OLD},fd00:1::/64`, [], UNMOVED],
  [
    "a narrower subnet",
    "169.254.100.0/25",
    [setNetworks(2, "169.254.100.200/24")],
    ["169.254.100.1/24", "169.254.100.2/25"],
  ],
  [
    "a host number that does not fit",
    "100.64.0.0/29",
    [setNetworks(1, "169.254.100.7/24"), setNetworks(2, "169.254.100.1/24")],
    ["100.64.0.2/29", "100.64.0.1/29"],
  ],
  [
    "a host number that is reserved",
    NEW,
    [reserve("100.64.0.1/24", "other")],
    ["100.64.0.3/24", "100.64.0.2/24"],
  ],
  [
    "a reservation for the router",
    NEW,
    [reserve("100.64.0.9/24", "az1/lr1")],
    ["100.64.0.9/24", "100.64.0.2/24"],
  ],
  [
    "a new IPv4 subnet of two",
    `${NEW},fd00:1::/64`,
    DUAL_STACK,
    ["100.64.0.1/24 fd00:1::a/64", "100.64.0.2/24 fd00:1::b/64"],
  ],
  [
    "a new IPv6 subnet of two",
    `${OLD},fd00:2::/64`,
    DUAL_STACK,
    ["169.254.100.1/24 fd00:2::a/64", "169.254.100.2/24 fd00:2::b/64"],
  ],
  [
    "a new IPv6 subnet for a port with a link-local address",
    `${OLD},fd00:2::/64`,
    [...DUAL_STACK, setNetworks(1, "169.254.100.1/24", "fd00:1::a/64", "fe80::1/64")],
    ["169.254.100.1/24 fd00:2::a/64 fe80::1/64", "169.254.100.2/24 fd00:2::b/64"],
  ],
  [
    "a family without a subnet",
    OLD,
    DUAL_STACK,
    ["169.254.100.1/24 fd00:1::a/64", "169.254.100.2/24 fd00:1::b/64"],
  ],
])("%s gives the ports the listed addresses", async (_, subnet, mutations, networks) => {
  const deployment = await createDeployment(...mutations);
  expect((await apply(deployment, describeSwitch(subnet))).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(networks);
});

test("a manifest that lists the switch without a subnet does not follow a subnet that was set by hand", async () => {
  const deployment = await createDeployment(setSwitch({ other_config: { subnet: NEW } }));
  await apply(deployment, { ...describeSwitch(null), transit_switches: { ts1: null } });
  expect(listNetworks(deployment)).toEqual(UNMOVED);
});

test("a subnet that is too small is an error", async () => {
  await expect(apply(await createDeployment(), describeSwitch("100.64.0.1/32"))).rejects.toMatchObject({
    code: "resource-exhausted",
  });
});

test("a new port of the same change does not take the host number of a moved port", async () => {
  const deployment = await createDeployment(addRouter("az1", "blue"));
  const zones = { az1: { routers: { blue: { transit_switches: { ts1: null } } } } };
  await apply(deployment, [{ version: 1, name: "blue", zones }, describeSwitch(NEW)]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", "100.64.0.2/24"]);
  expect(deployment.getAttachment("az1", "blue", "ts1")).toMatchObject({ networks: ["100.64.0.3/24"] });
});
const LISTED = { networks: ["169.254.100.2/24"] };

test.each<[string, Manifest, ApplyManifestOptions, FixtureMutation[], RegExp]>([
  ["a port with networks", describeSwitch(NEW, [{}, LISTED]), {}, [], AZ2_PORT],
  ["an unlisted port", describeSwitch(NEW, [{}]), {}, [], AZ2_PORT],
  ["a port of an excluded zone", describeSwitch(NEW), { zones: ["az1"] }, [], AZ2_PORT],
  [
    "a platform's port",
    describeSwitch(NEW),
    {},
    [setRouterPort(2, "lr2-ts1", { external_ids: { "neutron:revision_number": "1" } })],
    AZ2_PORT,
  ],
  [
    "a VM's port",
    describeSwitch(NEW),
    {},
    [addSwitchPorts(1, "ts1", { name: "vm", addresses: ["02:00:00:00:00:09 169.254.100.9"] })],
    /^az1: port vm /,
  ],
  [
    "a static next hop",
    describeSwitch(NEW),
    {},
    [addRoutes(1, route("10.9.0.0/16", "169.254.100.2"))],
    /^az1: .*10\.9\.0\.0\/16 on router lr1/,
  ],
  [
    "a policy's next hop",
    describeSwitch(NEW),
    {},
    [addPolicies(1, { match: "ip4.dst == 10.9.0.0/16", action: "reroute", nexthops: ["169.254.100.2"] })],
    /^az1: .*policy/,
  ],
  [
    "a NAT address",
    describeSwitch(NEW),
    {},
    [addNat(1, nat("snat", "169.254.100.1", "10.0.1.0/24"))],
    /^az1: the snat rule/,
  ],
  [
    "a VIP",
    describeSwitch(NEW),
    {},
    [addLoadBalancers(1, "lr1", { vips: { "169.254.100.80:80": "10.0.1.9:80" } })],
    /^az1: .*lb0/,
  ],
  [
    "an unused reservation",
    describeSwitch(NEW),
    {},
    [reserve("169.254.100.9/24", "az1/later")],
    /az1\/later/,
  ],
])("%s that stays in the old subnet is refused", async (_, manifest, options, mutations, error) => {
  const { errors } = await apply(await createDeployment(...mutations), manifest, options);
  expect(selectStranded(errors)).toEqual([expect.stringMatching(error)]);
});

test("a new subnet is refused if no port follows it, but an address that was already outside blocks nothing", async () => {
  const deployment = await createDeployment();
  const ports = [{ networks: ["169.254.100.1/24"] }, LISTED];
  expect(selectStranded((await apply(deployment, describeSwitch(NEW, ports))).errors)).toHaveLength(2);
  expect(await apply(deployment, describeSwitch("100.64.0.0/23", ports))).toMatchObject({
    targets: ["icNb"],
    errors: [],
  });
});

test("networks in the new subnet, and next hops and NAT addresses in other networks, are accepted", async () => {
  const deployment = await createDeployment(
    addRoutes(1, route("10.9.0.0/16", "10.0.1.9")),
    addPolicies(1, { match: "ip4.dst == 10.8.0.0/16", action: "reroute", nexthops: ["10.0.1.9"] }),
    addNat(1, nat("dnat", "192.0.2.1", "10.0.1.9")),
  );
  const manifest = describeSwitch(NEW, [{}, { networks: ["100.64.0.1/24"] }]);
  expect(selectStranded((await apply(deployment, manifest)).errors)).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.2/24", "100.64.0.1/24"]);
});

test("a port that the same change prunes does not stay behind", async () => {
  const deployment = await createDeployment();
  await apply(deployment, describeSwitch(OLD), { adopt: true });
  expect((await apply(deployment, describeSwitch(NEW, [{}]), { prune: true })).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", undefined]);
});

test("a withdrawn port does not stay behind", async () => {
  const { errors } = await apply(await createDeployment(withdrawPort), describeSwitch(NEW, [null, {}]));
  expect(selectStranded(errors)).toEqual([]);
});

test.each([1, 2])(
  "a run that was interrupted after %i steps is completed with the same addresses",
  async (count) => {
    const deployment = await createDeployment(setNetworks(1, "169.254.100.200/24"));
    const manifest = describeSwitch("100.64.0.0/25");
    const session = await deployment.openSession();
    const { plan } = await applyManifest(session, manifest, { dryRun: true, force: true });
    await session.close();
    await deployment.edit(...plan.steps.slice(0, count).map(({ edit }): DatabaseEdit => edit));
    expect(await apply(deployment, manifest)).toMatchObject({
      targets: ["az1.nb", "az2.nb"].slice(count - 1),
      errors: [],
    });
    expect(listNetworks(deployment)).toEqual(["100.64.0.1/25", "100.64.0.2/25"]);
    expect(Object.keys(deployment.getReservations("ts1"))).toEqual(["100.64.0.1/25", "100.64.0.2/25"]);
  },
);

test("the port of another manifest moves only if both manifests are applied together", async () => {
  const deployment = await createDeployment();
  const blue = describeSwitch(null, [null, {}], "blue");
  await apply(deployment, [describeSwitch(OLD, [{}]), blue], { adopt: true });
  const { state } = deployment;
  expect(selectStranded((await apply(deployment, describeSwitch(NEW, [{}]))).errors)).toEqual([
    expect.stringMatching(AZ2_PORT),
  ]);
  expect((await apply(deployment, blue)).targets).toEqual([]);
  deployment.state = state;
  expect((await apply(deployment, [describeSwitch(NEW, [{}]), blue])).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", "100.64.0.2/24"]);
});

test("a port that IC-NB declares is refused, unless the same change moves or prunes it", async () => {
  const deployment = await createDeployment();
  const declare = (subnet: string, address: string): Manifest => {
    const ports = { vm: { chassis: "gw2", addresses: [`0a:00:00:00:00:09 ${address}`] } };
    return { ...describeSwitch(subnet), transit_switches: { ts1: { other_config: { subnet }, ports } } };
  };
  await apply(deployment, declare(OLD, "169.254.100.9"), { adopt: true });
  const { state } = deployment;
  const listStranded = async (manifest: Manifest, options?: ApplyManifestOptions) => {
    deployment.state = state;
    return selectStranded((await apply(deployment, manifest, options)).errors);
  };
  expect(await listStranded(declare(NEW, "169.254.100.9"))).toEqual([
    expect.stringMatching(/port vm .* 169\.254\.100\.9,/),
  ]);
  expect(await listStranded(declare(NEW, "100.64.0.9"))).toEqual([]);
  expect(await listStranded(describeSwitch(NEW), { prune: true })).toEqual([]);
});

test("a peer's port is refused, and the last zone to follow a forced change is accepted", async () => {
  const deployment = await createDeployment();
  deployment.configuredZones = ["az1"];
  const { errors } = await apply(deployment, describeSwitch(NEW), { zones: ["az1"] });
  expect(selectStranded(errors)).toEqual([expect.stringMatching(/^az2: port ts1-az2 /)]);
  deployment.configuredZones = ["az2"];
  expect((await apply(deployment, describeSwitch(NEW), { zones: ["az2"] })).errors).toEqual([]);
  expect(listNetworks(deployment)).toEqual(["100.64.0.1/24", "100.64.0.2/24"]);
});
