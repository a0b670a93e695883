/**
 * Two zones with real packets, six tenants and two monitors. Each zone has an active and a standby controller
 * (`ZONE-a`, `ZONE-b`), and an active and a standby gateway (`ZONE-gw1`, `ZONE-gw2`). Prometheus scrapes them all.
 */
import type { Sandbox } from "#sandbox/index";
import type { TenantLayout } from "#sandbox/layouts/tenants";
import { addTenantSwitch, describeTenant } from "#sandbox/layouts/tenants";
import type { Chassis } from "#test/e2e/chassis";
import type { Namespace } from "#test/e2e/namespaces";
import { requireNetworking } from "#test/e2e/namespaces";
import type { CleanUp } from "#test/e2e/zones";
import { startDataplaneZones } from "#test/e2e/zones";
import { joinCtlCommands } from "#test/harness/command-line";
import { DaemonInstance } from "#test/harness/faults/daemon-instance";
import { programCommand } from "#test/harness/programs/built-programs";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";
import type { ChildDaemon } from "#test/harness/programs/process";
import type { RunningExporter } from "./exporters.ts";
import { startExporter } from "./exporters.ts";
import { Prometheus, readListenAddress } from "./prometheus.ts";

/** The tenant numbers. They are odd, so that the second gateway of each zone is only a standby. */
export const TENANTS = [1, 3, 5, 7, 9, 11];

/** A running deployment. */
export interface MonitoredDeployment {
  readonly sandbox: Sandbox;
  readonly underlay: Namespace;
  readonly prometheus: Prometheus;
  /** The controllers, the monitors and the chassis, by `instance` label. */
  readonly processes: ReadonlyMap<string, ChildDaemon | Chassis>;
}

/** Returns the rows of a tenant in zone `azN`. */
export function getTenant(tenant: number, n: number): TenantLayout {
  return describeTenant(tenant, { name: `az${n}`, n }, 0);
}

/** Starts the deployment, which may still have to converge. */
export async function startMonitoredDeployment(cleanUp: CleanUp): Promise<MonitoredDeployment> {
  await requireNetworking();
  const places = ["az1", "az2"].flatMap((zone) => [1, 2].map((n) => [`${zone}-gw${n}`, zone, true] as const));
  const ovnRoot = ensureOvnRoot("sid");
  const { sandbox, chassis, underlay } = await startDataplaneZones(places, cleanUp, { ovnRoot });
  const prometheus = await Prometheus.start(sandbox.dir);
  cleanUp(() => prometheus.kill());
  const controllers = await startControllerPairs(sandbox, cleanUp);
  prometheus.setTargets("ovn-ic", controllers);
  await addTenants(sandbox);
  const start = async (instance: string, args: string[], env: NodeJS.ProcessEnv, namespace?: Namespace) => {
    const exporter = await startExporter(instance, args, sandbox.dir, { ...process.env, ...env }, namespace);
    cleanUp(() => exporter.process.kill());
    return exporter;
  };
  const monitors = await Promise.all(
    ["monitor1", "monitor2"].map((name) => start(name, ["monitor"], sandbox.env)),
  );
  prometheus.setTargets("ovn-ic-monitor", monitors);
  const probers = [...chassis.values()].map(({ name, env, namespace }) =>
    start(name, ["gateway", "ping", "--watch"], { ...env, OVN_IC_SB_DB: sandbox.icSb }, namespace),
  );
  prometheus.setTargets("ovn-ic-gateway-ping", await Promise.all(probers));
  const processes = new Map<string, ChildDaemon | Chassis>(chassis);
  for (const target of [...controllers, ...monitors]) processes.set(target.labels.instance, target.process);
  return { sandbox, underlay, prometheus, processes };
}

async function startControllerPairs(
  { azs, icNb, icSb }: Sandbox,
  cleanUp: CleanUp,
): Promise<RunningExporter[]> {
  const command = [...programCommand("ovn-ic"), "--metrics-listen=0"];
  const controllers: RunningExporter[] = [];
  for (const { name: zone, nb, sb, dir } of azs.values())
    for (const suffix of ["a", "b"]) {
      const process = new DaemonInstance({ nb, sb, icNb, icSb }, dir, { command });
      cleanUp(() => process.kill());
      if (suffix === "a") await process.active;
      const address = await readListenAddress(process.logFile);
      controllers.push({ process, address, labels: { zone, instance: `${zone}-${suffix}` } });
    }
  return controllers;
}

async function addTenants(sandbox: Sandbox): Promise<void> {
  await sandbox.run("ovn-ic-nbctl", joinCtlCommands(...TENANTS.flatMap(addTenantSwitch)));
  for (const n of [1, 2]) {
    const tenants = TENANTS.map((tenant) => getTenant(tenant, n));
    const nbctl = (commands: string[]) => sandbox.run("ovn-nbctl", joinCtlCommands(...commands), `az${n}`);
    // Let the controller finish first.
    const condition = n === 1 ? "" : " ports!=[]";
    await nbctl(tenants.map(({ transitSwitch }) => `wait-until Logical_Switch ${transitSwitch}${condition}`));
    // BFD must not cause a failover when the machine is overloaded.
    await nbctl(["set NB_Global . options:bfd-mult=255"]);
    await nbctl(tenants.flatMap(({ nbCommands }) => nbCommands));
    // The controller filters this route, which gives the dashboard an object to count.
    await nbctl([`lr-route-add vpc-t11 0.0.0.0/0 10.${n}.0.9`]);
  }
}
