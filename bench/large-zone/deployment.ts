/** Two zones in which few tenants are interconnected. ovn-northd and this checkout's controllers are running. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { JsonValue } from "ovsdb-client-ts";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { describeTenant } from "#sandbox/layouts/tenants";
import { createTenants } from "#sandbox/tenants";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { getSelectedRows, insert, namedUuid } from "#test/harness/databases/transact";
import { ROOT } from "#test/harness/programs/built-programs";
import { waitUntil } from "#test/harness/wait";
import { buildUnattachedTenants } from "#test/harness/zones/unattached-tenants";
import { readCpuTimeMs } from "../sync/cpu.ts";

export const ATTACHED_TENANTS = 10;
export const VMS_PER_TENANT = 20;
const TENANTS_PER_HYPERVISOR = 10;
const ZONES = ["az1", "az2"];
/** ovn-northd can take minutes for a large zone on a busy machine. */
export const SETUP_TIMEOUT_MS = 600_000;
const IDLE_WINDOW_MS = 500;
const MAX_IDLE_CPU_MS = 25;

/** The size of the deployment. */
export interface ZoneSize {
  /** The number of unattached tenants in az1. */
  readonly tenants: number;
  /** The number of static routes that az2 advertises. It is rounded down to a multiple of `ATTACHED_TENANTS`. */
  readonly routes: number;
}

export class LargeZone {
  readonly sandbox: Sandbox;
  readonly databases: DatabaseClients;

  private constructor(sandbox: Sandbox) {
    this.sandbox = sandbox;
    this.databases = new DatabaseClients(getSandboxRemotes(sandbox));
  }

  /** Starts the deployment, and waits until all processes are idle. The caller must stop it. */
  static async start({ tenants, routes }: ZoneSize): Promise<LargeZone> {
    const zone = new LargeZone(
      await startSandbox({
        azs: ZONES,
        routes: true,
        controllers: new Map(ZONES.map((name) => [name, "builtin"])),
        ovnIc: [process.execPath, join(ROOT, "bin/ovn-ic"), "daemon"],
      }),
    );
    try {
      // The interconnection converges first, while each recompute of ovn-northd is still cheap.
      await zone.#addAttachedTenants(Math.floor(routes / ATTACHED_TENANTS));
      await zone.#addUnattachedTenants(tenants);
      await waitUntilIdle([...zone.sandbox.processes.values()]);
      return zone;
    } catch (error) {
      await zone.stop();
      throw error;
    }
  }

  /** The environment of `ovn-icctl`. */
  get environment(): Record<string, string> {
    return Object.fromEntries(Object.entries(this.sandbox.env).map(([key, text]) => [key, text ?? ""]));
  }

  /** @param name a key of `Sandbox.processes` */
  getProcess(name: string): SandboxProcess {
    const found = this.sandbox.processes.get(name);
    if (found === undefined) throw new Error(`the sandbox has no process ${name}`);
    return found;
  }

  async stop(): Promise<void> {
    await this.databases.close();
    await this.sandbox.stop();
  }

  async #addAttachedTenants(routesPerTenant: number): Promise<void> {
    await createTenants(this.sandbox, { tenants: ATTACHED_TENANTS, vms: VMS_PER_TENANT });
    for (const [i, name] of ZONES.entries()) {
      for (let tenant = 1; tenant <= ATTACHED_TENANTS; tenant++) {
        const { router, vms } = describeTenant(tenant, { name, n: i + 1 }, VMS_PER_TENANT);
        const group = `pg_t${tenant}`;
        const routes = Array.from(
          { length: name === "az2" ? routesPerTenant : 0 },
          (_, n) => `lr-route-add ${router} 172.${16 + (n >> 8)}.${n & 255}.0/24 ${vms[0]?.address}`,
        );
        const commands = joinCtlCommands(
          `pg-add ${group} ${vms.map((vm) => vm.name).join(" ")}`,
          `acl-add ${group} to-lport 1002 'outport == @${group} && ip4' allow-related`,
          `acl-add ${group} from-lport 1002 'inport == @${group} && ip4' allow-related`,
          ...routes,
        );
        await this.sandbox.run("ovn-nbctl", commands, name);
      }
    }
    const countRoutes = async () =>
      (await this.databases.select("az1.nb", "Logical_Router_Static_Route")).length;
    // Each router also learns the subnet of its tenant in az2.
    const expected = ATTACHED_TENANTS * (routesPerTenant + 1);
    await waitUntil(async () => (await countRoutes()) === expected, "az1 has learned all routes");
    await waitUntilIdle([...this.sandbox.processes.values()]);
  }

  async #addUnattachedTenants(tenants: number): Promise<void> {
    const hypervisors = await this.#addHypervisors(Math.ceil(tenants / TENANTS_PER_HYPERVISOR));
    await this.#commitToSb(buildUnattachedTenants({ tenants, vms: VMS_PER_TENANT, chassis: "hv0" }));
    // Each recompute takes seconds, so ovn-northd must receive the bindings and their effect on NB together.
    const northd = this.getProcess("az1/northd");
    northd.kill("SIGSTOP");
    const isVm = ["type", "==", ""];
    const ports = await this.#select("az1.sb", "Port_Binding", "_uuid", [
      isVm,
      ["chassis", "==", ["set", []]],
    ]);
    await this.databases.transact(
      "az1.sb",
      ports.map((uuid, i) => ({
        op: "update",
        table: "Port_Binding",
        where: [["_uuid", "==", uuid]],
        row: { chassis: hypervisors[i % hypervisors.length] ?? null, up: true },
      })),
    );
    await this.databases.transact("az1.nb", [
      { op: "update", table: "Logical_Switch_Port", where: [isVm], row: { up: true } },
    ]);
    northd.kill("SIGCONT");
  }

  /** Registers chassis hv0, hv1 and so on, and returns their UUIDs. */
  async #addHypervisors(count: number): Promise<JsonValue[]> {
    const encaps = Array.from({ length: count }, (_, n) =>
      insert("Encap", `encap${n}`, {
        type: "geneve",
        ip: `198.18.${n >> 8}.${n & 255}`,
        chassis_name: `hv${n}`,
      }),
    );
    const chassis = encaps.map((_, n) =>
      insert("Chassis", `hv${n}`, { name: `hv${n}`, encaps: namedUuid(`encap${n}`) }),
    );
    const results = await this.databases.transact("az1.sb", [...encaps, ...chassis]);
    return results.slice(count).map(({ uuid }) => uuid ?? null);
  }

  /** Changes az1's NB, and waits until ovn-northd has written the result to SB. */
  async #commitToSb(operations: readonly JsonValue[]): Promise<void> {
    const increment = { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] };
    await this.databases.transact("az1.nb", [...operations, increment]);
    const [requested] = await this.#select("az1.nb", "NB_Global", "nb_cfg");
    const isWritten = async () =>
      Number((await this.#select("az1.sb", "SB_Global", "nb_cfg"))[0]) >= Number(requested);
    await waitUntil(isWritten, "ovn-northd has written SB", SETUP_TIMEOUT_MS);
  }

  /** Returns one column of the matching rows. */
  async #select(
    database: DatabaseId,
    table: string,
    column: string,
    where: JsonValue[] = [],
  ): Promise<JsonValue[]> {
    const [result] = await this.databases.transact(database, [
      { op: "select", table, where, columns: [column] },
    ]);
    return getSelectedRows(result).map((row) => row[column] ?? null);
  }
}

/** Returns the total CPU time of the processes in milliseconds. */
export function sumCpuTimeMs(processes: readonly { readonly pid: number }[]): number {
  return processes.reduce((sum, { pid }) => sum + readCpuTimeMs(pid), 0);
}

/** Waits until all of the processes are idle during the same interval. */
export function waitUntilIdle(processes: readonly { readonly pid: number }[]): Promise<void> {
  const isIdle = async () => {
    const before = sumCpuTimeMs(processes);
    await delay(IDLE_WINDOW_MS);
    return sumCpuTimeMs(processes) - before < MAX_IDLE_CPU_MS;
  };
  return waitUntil(isIdle, "the servers and daemons are idle", SETUP_TIMEOUT_MS);
}
