/** Two zones of which az1 is large. ovn-northd and this checkout's controllers are running. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { JsonValue } from "ovsdb-client-ts";
import {
  createExampleTopology,
  createPlatformExample,
} from "#commands/icctl/subcommands/sandbox/example-topology";
import type { Sandbox, SandboxProcess } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import type { PlatformLayout } from "#sandbox/layouts/index";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { getSelectedRows, insert, namedUuid } from "#test/harness/databases/transact";
import { ROOT } from "#test/harness/programs/built-programs";
import { waitUntil } from "#test/harness/wait";
import { readCpuTimeMs } from "../sync/cpu.ts";

export const ZONES = ["az1", "az2"];
/** ovn-northd can take minutes for a large zone on a busy machine. */
export const SETUP_TIMEOUT_MS = 600_000;
const IDLE_WINDOW_MS = 500;
const MAX_IDLE_CPU_MS = 25;

/** The ports that make az1 large, and the chassis that they are bound to. */
export interface Workloads {
  /** The NB operations that create the ports and all related rows. */
  readonly operations: readonly JsonValue[];
  /** The number of chassis to register. */
  readonly hypervisors: number;
  /** Returns the number of the hypervisor for an unbound VM port, or undefined to leave the port unbound. */
  selectHypervisor(port: string, index: number): number | undefined;
}

export class LargeZone {
  readonly sandbox: Sandbox;
  readonly databases: DatabaseClients;

  private constructor(sandbox: Sandbox) {
    this.sandbox = sandbox;
    this.databases = new DatabaseClients(getSandboxRemotes(sandbox));
  }

  /** Starts the deployment, and waits until all processes are idle. The caller must stop it. */
  static async start(populate: (zone: LargeZone) => Promise<void>): Promise<LargeZone> {
    const zone = new LargeZone(
      await startSandbox({
        azs: ZONES,
        routes: true,
        controllers: new Map(ZONES.map((name) => [name, "builtin"])),
        ovnIc: [process.execPath, join(ROOT, "bin/ovn-ic"), "daemon"],
      }),
    );
    try {
      await populate(zone);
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

  /** Creates an example of `ovn-icctl sandbox`, and waits until all routes are learned. */
  async addExample(layout?: PlatformLayout): Promise<void> {
    const signal = AbortSignal.timeout(SETUP_TIMEOUT_MS);
    const { argv } = process;
    // The examples run `attach` and `wait` by executing argv[1], which would start another benchmark.
    process.argv = argv.with(1, join(ROOT, "bin/ovn-icctl"));
    try {
      if (layout === undefined) await createExampleTopology(this.sandbox, signal);
      else await createPlatformExample(this.sandbox, layout, signal);
    } finally {
      process.argv = argv;
    }
  }

  /** Creates and binds ports in az1. Set up the interconnection first, while ovn-northd still recomputes quickly. */
  async addWorkloads({ operations, hypervisors: count, selectHypervisor }: Workloads): Promise<void> {
    const hypervisors = await this.#addHypervisors(count);
    await this.commitToSb(operations);
    // Each recompute takes seconds, so ovn-northd must receive the bindings and their effect on NB together.
    const northd = this.getProcess("az1/northd");
    northd.kill("SIGSTOP");
    const isVm = ["type", "==", ""];
    const [unbound] = await this.databases.transact("az1.sb", [
      {
        op: "select",
        table: "Port_Binding",
        where: [isVm, ["chassis", "==", ["set", []]]],
        columns: ["_uuid", "logical_port"],
      },
    ]);
    const updates = getSelectedRows(unbound).flatMap(({ _uuid = null, logical_port }, i) => {
      const hypervisor = selectHypervisor(String(logical_port), i);
      if (hypervisor === undefined) return [];
      const row = { chassis: hypervisors[hypervisor] ?? null, up: true };
      return [{ op: "update", table: "Port_Binding", where: [["_uuid", "==", _uuid]], row }];
    });
    await this.databases.transact("az1.sb", updates);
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
        ip: formatHypervisorAddress(n),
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
  async commitToSb(operations: readonly JsonValue[]): Promise<void> {
    const increment = { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] };
    await this.databases.transact("az1.nb", [...operations, increment]);
    const [requested] = await this.selectColumn("az1.nb", "NB_Global", "nb_cfg");
    const isWritten = async () =>
      Number((await this.selectColumn("az1.sb", "SB_Global", "nb_cfg"))[0]) >= Number(requested);
    await waitUntil(isWritten, "ovn-northd has written SB", SETUP_TIMEOUT_MS);
  }

  /** Returns one column of the matching rows. */
  async selectColumn(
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

/** Returns the tunnel address of chassis hvN. */
export function formatHypervisorAddress(n: number): string {
  return `198.18.${n >> 8}.${n & 255}`;
}

/** Returns the total CPU time of the processes in milliseconds. */
export function sumCpuTimeMs(processes: readonly { readonly pid: number }[]): number {
  return processes.reduce((sum, { pid }) => sum + readCpuTimeMs(pid), 0);
}

/** Waits until the processes together use less than `maxCpuMs` of CPU time in an interval of `windowMs`. */
export function waitUntilIdle(
  processes: readonly { readonly pid: number }[],
  { windowMs = IDLE_WINDOW_MS, maxCpuMs = MAX_IDLE_CPU_MS } = {},
): Promise<void> {
  const isIdle = async () => {
    const before = sumCpuTimeMs(processes);
    await delay(windowMs);
    return sumCpuTimeMs(processes) - before < maxCpuMs;
  };
  return waitUntil(isIdle, "the servers and daemons are idle", SETUP_TIMEOUT_MS);
}
