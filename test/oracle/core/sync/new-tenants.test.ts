/**
 * Checks with real packets that a new tenant needs no manual repair, with each pair of controllers.
 *
 * Before OVN 24.03.2, ovn-controller keeps the old tunnel key of a port until it recomputes its flows. A recompute
 * would hide that fault, so nothing calls `PacketOracle.deploy` or `change` once a router is attached.
 */
import { beforeAll, describe, expect, it } from "vitest";
import { syncZone } from "#core/sync/pass/sync-zone";
import { RUNS_ALL_COMBINATIONS, sampleOneMore } from "#test/harness/combinations";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { waitUntil } from "#test/harness/wait";

const ZONES = ["az1", "az2"] as const;
/** OVN's controller counts port keys across switches, so it keeps the key of ovn-northd only for the first tenant. */
const TENANTS = ["first", "later"];
/** The lab's implementation for each kind of controller. `upstream` is OVN's controller. */
const IMPLEMENTATIONS = { daemon: "ovn-ic-tools", cron: null, upstream: "upstream" } as const;
const CONTROLLERS = ["daemon", "cron", "upstream"] as const;
const METHODS = ["hand", "platform", "attach"] as const;

type Zone = (typeof ZONES)[number];

/** The controller of each zone, and the method that creates the ports. az1 attaches its router first. */
interface Row extends Readonly<Record<Zone, (typeof CONTROLLERS)[number]>> {
  readonly method: (typeof METHODS)[number];
}

const ALL_ROWS: Row[] = CONTROLLERS.flatMap((az1) =>
  CONTROLLERS.flatMap((az2) => METHODS.map((method) => ({ az1, az2, method }))),
).filter(({ az1, az2 }) => az1 !== "upstream" || az2 !== "upstream");

/** The rows that every run has. Together, they have each controller and each method. */
const REQUIRED_ROWS: Row[] = [
  { az1: "daemon", az2: "upstream", method: "platform" },
  { az1: "cron", az2: "daemon", method: "hand" },
  { az1: "upstream", az2: "cron", method: "attach" },
];

/** A tenant's router, with a VM on its gateway chassis. */
interface Router {
  readonly name: string;
  readonly zone: Zone;
  readonly transitSwitch: string;
  /** The number of the router in its tenant, which determines its addresses. */
  readonly n: number;
  readonly vm: PacketHost;
}

/** Returns the router `a` or `b` of a tenant in a zone. */
function getRouter(tenant: string, zone: Zone, letter: "a" | "b"): Router {
  const name = `${tenant}-${zone}${letter}`;
  const n = ZONES.indexOf(zone) + (letter === "a" ? 1 : 3);
  const vm = {
    name: `vm-${name}`,
    zone,
    chassis: `${zone}-gw1`,
    mac: `02:00:00:0${n}:01:10`,
    addresses: [`10.${n}.1.10`],
    gatewayMac: `02:00:00:0${n}:01:01`,
  };
  return { name, zone, transitSwitch: `ts-${tenant}`, n, vm };
}

const ROUTERS = ZONES.flatMap((zone) =>
  TENANTS.flatMap((tenant) => [getRouter(tenant, zone, "a"), getRouter(tenant, zone, "b")]),
);

function switchPortCommands(zone: Zone, logicalSwitch: string, id: string): string[] {
  return [
    `${zone} lsp-add ${logicalSwitch} lsp-${id}`,
    `${zone} set Logical_Switch_Port lsp-${id} type=router addresses=router options:router-port=lrp-${id}`,
  ];
}

function routerCommands({ name, zone, n, vm }: Router): string[] {
  return [
    `${zone} lr-add ${name}`,
    `${zone} set Logical_Router ${name} options:dynamic_neigh_routers=true`,
    `${zone} lrp-add ${name} lrp-ls-${name} ${vm.gatewayMac} 10.${n}.1.1/24`,
    `${zone} ls-add ls-${name}`,
    ...switchPortCommands(zone, `ls-${name}`, `ls-${name}`),
    `${zone} lsp-add ls-${name} ${vm.name}`,
    `${zone} lsp-set-addresses ${vm.name} '${vm.mac} ${vm.addresses.join(" ")}'`,
  ];
}

/** Lists the transactions that attach a router by hand, or in the order of kube-ovn and Incus. */
function listTransactions({ name, zone, transitSwitch, n }: Router, method: "hand" | "platform"): string[][] {
  const routerPort = `${zone} lrp-add ${name} lrp-${name} 02:00:01:0${n}:01:01 169.254.1.${n}/24`;
  const gateway = `${zone} lrp-set-gateway-chassis lrp-${name} ${zone}-gw1`;
  const switchPort = switchPortCommands(zone, transitSwitch, name);
  return method === "hand" ? [[routerPort, ...switchPort], [gateway]] : [[routerPort, gateway], switchPort];
}

let oracle: PacketOracle;

const waitForFlows = () => oracle.waitForFlows(ZONES, { recompute: false });

/** Waits for the daemons, and runs each cron job once, starting with the zone that has changed. */
async function converge(row: Row, changed: Zone = "az1"): Promise<void> {
  const { lab } = oracle;
  await lab.settle();
  for (const zone of new Set([changed, ...ZONES])) {
    if (row[zone] !== "cron") continue;
    const result = await syncZone({ environment: lab.sandbox.env, zone, mode: "cron", cronInterval: 60 });
    expect(result, zone).toMatchObject({ status: "in-sync" });
    await lab.settle();
  }
  await waitForFlows();
}

/**
 * Commits transactions in turn, and pauses IC-SB until the chassis have installed the flows of the last one. A daemon
 * thus always loses the race with ovn-controller, and changes a key that is already in the flows.
 */
async function commitWhileIcSbIsPaused(transactions: readonly string[][]): Promise<void> {
  const server = oracle.lab.sandbox.processes.get("ic-sb");
  if (server === undefined) throw new Error("the sandbox has no IC-SB server");
  server.kill("SIGSTOP");
  try {
    for (const commands of transactions) {
      await oracle.lab.run(commands);
      await waitForFlows();
    }
  } finally {
    server.kill("SIGCONT");
  }
}

async function attachRouter(row: Row, router: Router): Promise<void> {
  const { name, zone, transitSwitch, n } = router;
  if (row.method === "attach") {
    const options = [`--address=169.254.1.${n}/24`, `--gateway=${zone}-gw1`, `--switch-port=lsp-${name}`];
    const args = ["attach", `${zone}/${name}`, transitSwitch, ...options, "--yes"];
    const { status, stdout, stderr } = await runOvnIc(oracle.lab.sandbox, ...args);
    expect(status, stdout + stderr).toBe(0);
    await waitForFlows();
  } else {
    await commitWhileIcSbIsPaused(listTransactions(router, row.method));
  }
  await converge(row, zone);
}

const connect = (from: Router, to: Router) =>
  oracle.send({ from: from.vm.name, to: `10.${to.n}.1.10`, protocol: "tcp", port: 80 });

async function expectTraffic(one: Router, other: Router, description: string): Promise<void> {
  const outcomes = [await connect(one, other), await connect(other, one)];
  expect.soft(outcomes, description).toMatchObject([
    { works: true, request: { host: other.vm.name } },
    { works: true, request: { host: one.vm.name } },
  ]);
}

/** Checks two ACLs on the transit switch in the zone of `local`, and removes them. */
async function checkAcls(local: Router, remote: Router): Promise<void> {
  const { name, zone, transitSwitch } = local;
  const removal = `${zone} acl-del ${transitSwitch}`;
  const setAcl = async (rule: string) => {
    await oracle.lab.run([removal, `${zone} acl-add ${transitSwitch} from-lport 100 ${rule}`]);
    await waitForFlows();
  };
  await setAcl(`'inport == "lsp-${name}"' drop`);
  expect.soft((await connect(local, remote)).request, `${name}: drop ACL`).toBeNull();
  await setAcl("ip4 allow-related");
  await expectTraffic(local, remote, `${name}: allow-related ACL`);
  await oracle.lab.run([removal]);
}

async function checkTenant(row: Row, tenant: string): Promise<void> {
  const routers = { az1: getRouter(tenant, "az1", "a"), az2: getRouter(tenant, "az2", "a") };
  await oracle.lab.run([`ic ts-add ${routers.az1.transitSwitch}`]);
  await converge(row);
  for (const zone of ZONES) await attachRouter(row, routers[zone]);
  await expectTraffic(routers.az1, routers.az2, `${tenant}: traffic between the zones`);

  const ownZones = ZONES.filter((zone) => row[zone] !== "upstream");
  for (const zone of ownZones) await checkAcls(routers[zone], routers[zone === "az1" ? "az2" : "az1"]);
  // The second routers come last, because their ports could cause a recompute.
  for (const zone of ownZones) {
    const neighbor = getRouter(tenant, zone, "b");
    await attachRouter(row, neighbor);
    // The routers resolve each other with ARP, and the oracle does not wait for packets from ovn-controller.
    const isConnected = async () => (await connect(routers[zone], neighbor)).works;
    await waitUntil(isConnected, `${routers[zone].name} reaches ${neighbor.name}`);
  }
}

const RELEASES: OvnRelease[] = RUNS_ALL_COMBINATIONS ? ["23.03.1", "sid"] : ["23.03.1"];

describe.each(RELEASES)("new tenants on OVN %s", (release) => {
  beforeAll(async () => {
    oracle = await PacketOracle.start(release);
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  it.each(sampleOneMore(ALL_ROWS, REQUIRED_ROWS))("work with $az1, then $az2, by $method", async (row) => {
    // A reset keeps the records of the previous row's controllers, from which `attach` infers a zone's controller.
    await oracle.lab.stopControllers();
    await oracle.lab.run(ZONES.map((zone) => `${zone} clear NB_Global . external_ids`));
    await oracle.deploy({
      zones: ZONES,
      steps: [ROUTERS.flatMap(routerCommands)],
      hosts: ROUTERS.map(({ vm }) => vm),
      controller: (zone) => IMPLEMENTATIONS[zone === "az1" ? row.az1 : row.az2],
    });
    // A new remote gateway causes a recompute, so the cron jobs must exchange the gateways before the first port.
    await converge(row);
    for (const tenant of TENANTS) await checkTenant(row, tenant);
  });
});
