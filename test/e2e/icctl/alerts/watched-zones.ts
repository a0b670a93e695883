/**
 * Three zones with real packets, a watcher on each gateway, a monitor and Prometheus. Only az1 has a standby.
 *
 *     vm1 -- az1-hv == az1-gw1, az1-gw2 ==(ts1)== az2-gw1 -- vm2
 *                                         (ts1)== az3-gw1 -- vm3
 */
import type { Sandbox } from "#sandbox/index";
import type { Chassis } from "#test/e2e/chassis";
import type { Namespace } from "#test/e2e/namespaces";
import { requireNetworking } from "#test/e2e/namespaces";
import type { ChassisPlacement, CleanUp } from "#test/e2e/zones";
import {
  addTopology,
  isReachable,
  startControllers,
  startDataplaneZones,
  waitForFlows,
} from "#test/e2e/zones";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import type { RunningExporter } from "./exporters.ts";
import { startExporter } from "./exporters.ts";
import { Prometheus } from "./prometheus.ts";

const PLACES: readonly ChassisPlacement[] = [
  ["az1-gw1", "az1", true],
  ["az1-gw2", "az1", true],
  ["az2-gw1", "az2", true],
  ["az3-gw1", "az3", true],
  ["az1-hv", "az1", false],
];
const GATEWAYS = PLACES.filter(([, , isGateway]) => isGateway).map(([name]) => name);
const VM_HOSTS = ["az1-hv", "az2-gw1", "az3-gw1"];

/** A running deployment. */
export interface WatchedZones {
  readonly sandbox: Sandbox;
  readonly underlay: Namespace;
  readonly prometheus: Prometheus;
  readonly monitorUrl: string;
  getChassis(name: string): Chassis;
  /** Starts the watcher of a gateway, in place of one that was killed. */
  startWatcher(gateway: string): Promise<void>;
  signalWatcher(gateway: string, signal: NodeJS.Signals): void;
  /** Pings between all VMs, and lists the pairs of zones without a reply, such as `az1/az2`. */
  listBrokenPairs(): Promise<string[]>;
}

/** Starts the deployment, which may still have to converge. With two zones, az3 is omitted. */
export async function startWatchedZones(cleanUp: CleanUp, zoneCount: 2 | 3 = 3): Promise<WatchedZones> {
  await requireNetworking();
  const ovnRoot = ensureOvnRoot("sid");
  const places = PLACES.filter(([, zone]) => zoneCount === 3 || zone !== "az3");
  const { sandbox, chassis, underlay } = await startDataplaneZones(places, cleanUp, { ovnRoot });
  const getChassis = (name: string) => {
    const found = chassis.get(name);
    if (found === undefined) throw new Error(`no chassis ${name}`);
    return found;
  };
  const vms = await addNetworks(sandbox, VM_HOSTS.slice(0, zoneCount).map(getChassis), cleanUp);
  await startControllers(sandbox);
  await waitForFlows(sandbox, chassis.values());

  const prometheus = await Prometheus.start(sandbox.dir);
  cleanUp(() => prometheus.kill());
  const monitor = await startExporter("monitor", ["monitor"], sandbox.dir, {
    ...process.env,
    ...sandbox.env,
  });
  cleanUp(() => monitor.process.kill());
  prometheus.setTargets("ovn-ic-monitor", [monitor]);
  const watchers = new Map<string, RunningExporter>();
  const startWatcher = async (gateway: string) => {
    const { env, namespace } = getChassis(gateway);
    const args = ["gateway", "ping", "--watch", `--ic-sb-db=${sandbox.icSb}`];
    const watcher = await startExporter(gateway, args, sandbox.dir, env, namespace);
    cleanUp(() => watcher.process.kill());
    watchers.set(gateway, watcher);
    prometheus.setTargets("ovn-ic-gateway-ping", [...watchers.values()]);
  };
  await Promise.all(GATEWAYS.filter((name) => chassis.has(name)).map(startWatcher));
  return {
    sandbox,
    underlay,
    prometheus,
    monitorUrl: `http://${monitor.address}`,
    getChassis,
    startWatcher,
    signalWatcher: (gateway, signal) => watchers.get(gateway)?.process.signal(signal),
    listBrokenPairs: () => listBrokenPairs(vms),
  };
}

/** Attaches a router in each zone to ts1, and returns the VMs behind the routers. */
async function addNetworks(
  sandbox: Sandbox,
  hosts: readonly Chassis[],
  cleanUp: CleanUp,
): Promise<Namespace[]> {
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  return Promise.all(
    hosts.map(async (host, index) => {
      const n = index + 1;
      await addTopology(
        sandbox,
        n,
        GATEWAYS.filter((name) => name.startsWith(`az${n}-`)),
      );
      // The watchers send large packets only from ports with this option.
      await sandbox.run(
        "ovn-nbctl",
        ["set", "Logical_Router_Port", `lr${n}-ts1`, "options:gateway_mtu=1442"],
        `az${n}`,
      );
      const vm = await host.addVm(`vm${n}`, `aa:aa:aa:aa:0${n}:10`, `10.0.${n}.10`, `10.0.${n}.1`);
      cleanUp(() => vm.remove());
      return vm;
    }),
  );
}

async function listBrokenPairs(vms: readonly Namespace[]): Promise<string[]> {
  const broken: string[] = [];
  for (const [index, vm] of vms.entries())
    for (let n = index + 2; n <= vms.length; n++)
      if (!(await isReachable(vm, `10.0.${n}.10`))) broken.push(`az${index + 1}/az${n}`);
  return broken;
}
