/** Tests a transit router whose ports have no chassis, and whose VMs are declared on transit switches. */
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute } from "#analysis/explain/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { listGateways } from "#analysis/status/gateways";
import { computeStatus } from "#analysis/status/status";
import { buildTopology, isPortBound } from "#analysis/topology/index";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import type { ChainedMutation } from "#test/harness/analysis/fixture-mutations";
import { selectInterconnection } from "#test/harness/analysis/interconnection";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { buildUnreachable } from "#test/unit/deployment/state/dump-fixtures";
import { runTrace, summarizeVerdict } from "../trace/fixtures.ts";

const ZONES = [1, 2] as const;
type ZoneNumber = (typeof ZONES)[number];

const ROUTER_KEY = 16711690;
const getVmAddress = (k: number, host = 10) => `aa:aa:aa:bb:0${k}:${host} 10.1.${k}.${host}`;

/** Adds the port `tr-K` with 10.1.K.1/24 to all databases. Zone az1 has registered a port without a chassis. */
function addRouterPort(fixture: DeploymentFixture, k: number, home?: ZoneNumber): DeploymentFixture {
  const port = { name: `tr-${k}`, mac: `aa:aa:aa:bb:0${k}:01`, networks: [`10.1.${k}.1/24`] };
  const chassis = home === undefined ? "" : `gw${home}`;
  const binding = { logical_port: port.name, tunnel_key: k };
  fixture
    .append("ic.nb", ["Transit_Router", "tr", "ports"], "Transit_Router_Port", { ...port, chassis })
    .add("ic.sb", "Port_Binding", {
      ...binding,
      type: "transit-router-port",
      transit_switch: "tr",
      nb_ic_uuid: labelToUuid("icNb", "Transit_Router", "tr"),
      availability_zone: `az${home ?? 1}`,
      address: port.mac,
    });
  const options = {
    "interconn-tr": port.name,
    "requested-tnl-key": String(k),
    ...(chassis && { "requested-chassis": chassis }),
  };
  for (const n of ZONES)
    fixture
      .append(`az${n}.nb`, ["Logical_Router", "tr", "ports"], "Logical_Router_Port", { ...port, options })
      .add(`az${n}.sb`, "Port_Binding", {
        ...binding,
        datapath: "tr",
        ...((home ?? n) === n ? { type: "patch" } : { type: "remote", chassis }),
      });
  return fixture;
}

/** Adds the transit switch `netK`, which has a port to `tr-K`, and the VM `vmK` on the gateway of zone K. */
function addNetwork(fixture: DeploymentFixture, k: ZoneNumber): void {
  const [name, key, link, vm] = [`net${k}`, ROUTER_KEY + k, `net${k}-tr`, `vm${k}`];
  const parent = { type: "transit-switch", nb_ic_uuid: labelToUuid("icNb", "Transit_Switch", name) };
  const registered = { ...parent, type: "transit-switch-port", transit_switch: name };
  addRouterPort(fixture, k)
    .add("ic.nb", "Transit_Switch", { name, ports: [link, vm] })
    .add(
      "ic.nb",
      "Transit_Switch_Port",
      { name: link, type: "router", peer: `tr-${k}`, addresses: ["router"] },
      { name: vm, chassis: `gw${k}`, addresses: [getVmAddress(k)] },
    )
    .add("ic.sb", "Datapath_Binding", { ...parent, transit_switch: name, tunnel_key: key })
    .add(
      "ic.sb",
      "Port_Binding",
      { ...registered, logical_port: link, availability_zone: "az1", tunnel_key: 1, address: "router" },
      {
        ...registered,
        logical_port: vm,
        availability_zone: `az${k}`,
        tunnel_key: 2,
        address: getVmAddress(k),
        gateway: `gw${k}`,
      },
    );
  for (const n of ZONES) {
    const type = n === k ? "" : "remote";
    fixture
      .add(`az${n}.nb`, "Logical_Switch", {
        name,
        ports: [link, vm],
        other_config: { "interconn-ts": name, "requested-tnl-key": String(key) },
      })
      .add(
        `az${n}.nb`,
        "Logical_Switch_Port",
        {
          name: link,
          type: "router",
          addresses: ["router"],
          options: { "interconn-tsp": link, "requested-tnl-key": "1", "router-port": `tr-${k}` },
        },
        {
          name: vm,
          type,
          addresses: [getVmAddress(k)],
          options: { "interconn-tsp": vm, "requested-tnl-key": "2", "requested-chassis": `gw${k}` },
        },
      )
      .add(`az${n}.sb`, "Datapath_Binding", {
        _uuid: name,
        tunnel_key: key,
        nb_uuid: labelToUuid("nb", "Logical_Switch", name),
      })
      .add(
        `az${n}.sb`,
        "Port_Binding",
        { logical_port: link, type: "patch", datapath: name, tunnel_key: 1, options: { peer: `tr-${k}` } },
        { logical_port: vm, type, datapath: name, tunnel_key: 2, chassis: `gw${k}` },
      );
  }
}

function createDeployment(): DeploymentFixture {
  const fixture = new DeploymentFixture().add("ic.nb", "Transit_Router", { name: "tr" });
  fixture.add("ic.sb", "Datapath_Binding", {
    _uuid: "tr",
    type: "transit-router",
    nb_ic_uuid: labelToUuid("icNb", "Transit_Router", "tr"),
    tunnel_key: ROUTER_KEY,
  });
  for (const n of ZONES)
    fixture
      .add(`az${n}.nb`, "Logical_Router", {
        name: "tr",
        options: { "interconn-tr": "tr", "requested-tnl-key": String(ROUTER_KEY) },
      })
      .add(`az${n}.sb`, "Datapath_Binding", {
        _uuid: "tr",
        tunnel_key: ROUTER_KEY,
        nb_uuid: labelToUuid("nb", "Logical_Router", "tr"),
      });
  for (const k of ZONES) addNetwork(fixture, k);
  return fixture;
}

/** Adds a port that is pinned to gw2, with a switch of az2 and the VMs `host10` and `host11`. */
function addPinnedNetwork(fixture: DeploymentFixture): DeploymentFixture {
  const parent = ["Logical_Switch", "ls3", "ports"] as const;
  addRouterPort(fixture, 3, 2)
    .add("az2.nb", "Logical_Switch", { name: "ls3" })
    .append("az2.nb", parent, "Logical_Switch_Port", {
      name: "ls3-tr",
      type: "router",
      addresses: ["router"],
      options: { "router-port": "tr-3" },
    })
    .add("az2.sb", "Datapath_Binding", {
      _uuid: "ls3",
      tunnel_key: 9,
      nb_uuid: labelToUuid("nb", "Logical_Switch", "ls3"),
    });
  for (const host of [10, 11]) {
    const name = `host${host}`;
    fixture
      .append("az2.nb", parent, "Logical_Switch_Port", { name, addresses: [getVmAddress(3, host)] })
      .add("az2.sb", "Port_Binding", {
        logical_port: name,
        datapath: "ls3",
        tunnel_key: host,
        chassis: "gw2",
      });
  }
  return fixture;
}

const addBindings =
  (...hosts: number[]): ChainedMutation =>
  (fixture) =>
    fixture.add(
      "az1.sb",
      "Static_MAC_Binding",
      ...hosts.map((host) => {
        const [mac, ip] = getVmAddress(3, host).split(" ");
        return { _uuid: ip, logical_port: "tr-3", mac, ip };
      }),
    );

const dropRouterPort = (fixture: DeploymentFixture, n: ZoneNumber) =>
  fixture
    .set(`az${n}.nb`, "Logical_Router", "tr", { ports: ["tr-1"] })
    .drop(`az${n}.nb`, "Logical_Router_Port", "tr-2")
    .drop(`az${n}.sb`, "Port_Binding", "tr-2");

const toState = ({ dumps }: DeploymentFixture) => new DeploymentState(dumps);

/** Lists the verdicts of the paths from vm1 to a prefix, with their causes. */
const listVerdicts = (state: DeploymentState, prefix: string) =>
  analyzeReachability(state)
    .groups.filter(({ sources }) => sources.some((source) => source.prefix === "10.1.1.10/32"))
    .filter(({ destinations }) => destinations.some((destination) => destination.prefix === prefix))
    .map(({ verdict, causes }) => [verdict, ...causes.map(({ cause }) => cause)].join(" "));

const listCodes = (state: DeploymentState) => [
  ...new Set(runChecks(state, DOCTOR_CHECKS).findings.map(({ code }) => code)),
];

test("a working deployment has paths and no findings, and its router ports need no gateway", () => {
  const state = toState(createDeployment());
  expect(runChecks(state, DOCTOR_CHECKS).findings).toEqual([]);
  expect(listVerdicts(state, "10.1.2.10/32")).toEqual(["reachable"]);
  expect(listGateways(state).ports.map(({ name }) => name)).toEqual(["lr1-ts1", "vm1", "lr2-ts1", "vm2"]);
  const ports = buildTopology(state, runChecks(state, DOCTOR_CHECKS)).transits.flatMap(({ ports }) => ports);
  expect(ports.filter((port) => !isPortBound(port))).toEqual([]);
  expect(explainRoute(state, { text: "10.1.2.10", from: null, to: null }).verdict).toBe("connected");
});

test.each([
  ["tr", "connected"],
  ["lr1", "rejected"],
])("for router %s, a network of the transit router is %s", (router, verdict) => {
  const query = { text: "10.1.2.10", from: null, to: { zone: "az1", router } };
  // The link puts lr1 in the routing domain of the transit router.
  const fixture = addRouterPort(createDeployment(), 4, 1).append(
    "az1.nb",
    ["Logical_Router", "lr1", "ports"],
    "Logical_Router_Port",
    { name: "lr1-tr", mac: "aa:aa:aa:bb:04:02", networks: ["10.1.4.2/24"], peer: "tr-4" },
  );
  expect(explainRoute(toState(fixture), query).verdict).toBe(verdict);
});

test("the ports need no gateway if IC-NB was not read", () => {
  const { dumps } = createDeployment();
  expect(listCodes(new DeploymentState({ ...dumps, icNb: buildUnreachable("icNb") }))).not.toContain(
    "IC0403",
  );
});

test("a zone that lacks a router port breaks the path, and does not have the route", () => {
  const state = toState(dropRouterPort(createDeployment(), 2));
  expect(listVerdicts(state, "10.1.2.10/32")).toEqual(["broken no-router"]);
  expect(listCodes(state)).toContain("IC0401");
  expect(explainRoute(state, { text: "10.1.2.10", from: null, to: null }).verdict).toBe("rejected");
});

test.each<[string, string, ChainedMutation]>([
  [
    "a router port that is not registered",
    "IC0413",
    (f) => dropRouterPort(dropRouterPort(f, 1), 2).drop("ic.sb", "Port_Binding", "tr-2"),
  ],
  ["another key of a VM port", "IC0804", (f) => f.set("az1.sb", "Port_Binding", "vm2", { tunnel_key: 7 })],
  [
    "another key of a router port",
    "IC0804",
    (f) => f.set("az2.sb", "Port_Binding", "tr-1", { tunnel_key: 7 }),
  ],
])("%s is reported as %s", (_, code, mutate) => {
  expect(listCodes(toState(mutate(createDeployment())))).toContain(code);
});

test("a copy without its mark and its key is a name conflict, except for OVN's controller", () => {
  const options = { "interconn-tsp": undefined, "requested-tnl-key": undefined };
  const fixture = createDeployment().set("az2.nb", "Logical_Switch_Port", "net2-tr", { options });
  expect(listCodes(toState(fixture))).toContain("IC0407");
  expect(listCodes(toState(fixture.runOvnController("az2", "26.09.0")))).not.toContain("IC0407");
});

test("a zone that has registered no port is still attached", () => {
  const fixture = createDeployment().drop("ic.sb", "Port_Binding", "vm2", "ts1-az2");
  expect(computeStatus(toState(fixture)).zones.map(({ mode }) => mode)).toEqual(["active", "active"]);
});

test("a zone is not behind if the holder of the IC-SB lock may be a release that ignores the port", () => {
  const fixture = createDeployment().drop("ic.sb", "Port_Binding", "tr-1");
  for (const n of ZONES)
    fixture
      .set(`az${n}.nb`, "Logical_Router", "tr", { ports: ["tr-2"] })
      .drop(`az${n}.nb`, "Logical_Router_Port", "tr-1");
  const isBehind = () =>
    runChecks(toState(fixture), DOCTOR_CHECKS).findings.some(
      ({ code, zone }) => code === "IC0206" && zone === "az1",
    );
  expect(isBehind()).toBe(true);
  fixture.runOvnController("az2", "26.09.0");
  expect(isBehind()).toBe(false);
});

const LOST = "neighbor-reply-lost";

test.each<[string, string, string, ChainedMutation]>([
  ["no other pinned port", `unreachable ${LOST}`, `broken ${LOST}`, (f) => f],
  ["a second port in its zone", `unreachable ${LOST}`, `broken ${LOST}`, (f) => addRouterPort(f, 4, 2)],
  ["a port in another zone", "reachable -", "reachable", (f) => addRouterPort(f, 4, 1)],
  [
    "a port whose former chassis remains in SB",
    `unknown ${LOST}?`,
    `unknown ${LOST}`,
    (f) => f.set("az2.sb", "Port_Binding", "tr-1", { chassis: "gw1" }),
  ],
  ["a MAC binding for another VM", `unreachable ${LOST}`, `unknown ${LOST}`, addBindings(11)],
  ["a MAC binding for each VM", "reachable -", "reachable", addBindings(10, 11)],
])("a VM behind a pinned port, with %s, is %s", (_, traced, verdict, mutate) => {
  const fixture = mutate(addPinnedNetwork(createDeployment()));
  expect(summarizeVerdict(runTrace(fixture.dumps, "vm1", "host10").forward)).toBe(traced);
  for (const state of [toState(fixture), selectInterconnection(toState(fixture))])
    expect(listVerdicts(state, "10.1.3.0/24")).toEqual([verdict]);
});

test("if the zone of a pinned port was not read, only a pinned port of another zone rules out lost replies", () => {
  const listCauses = ({ dumps }: DeploymentFixture) => {
    const zones = dumps.zones.slice(0, 1);
    const { paths } = runTrace({ ...dumps, zones }, "vm1", "10.1.3.10").forward;
    return paths.flatMap(({ obstacles }) => obstacles.map(({ cause }) => cause));
  };
  const fixture = addPinnedNetwork(createDeployment());
  expect(listCauses(fixture)).toContain(LOST);
  expect(listCauses(addRouterPort(fixture, 4, 1))).not.toContain(LOST);
});
