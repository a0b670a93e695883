/** Builds a shape in a sandbox, with ovn-northd and the controllers running. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Shape } from "./shapes.ts";
import { range } from "./shapes.ts";

/** Keeps a command line below the kernel's limit of 2 MiB. */
const MAX_COMMANDS_PER_TRANSACTION = 6000;

const run = (program: string, ...args: readonly string[]) =>
  execFileSync(program, args, { encoding: "utf8", stdio: "pipe" }).trim();

export class ShapeDeployment {
  /** The option with which `ovn-icctl` reads the deployment. */
  readonly configOption: string;
  readonly #icctl: string;
  readonly #directory: string;
  readonly #shape: Shape;
  readonly #zones: readonly number[];

  /** Starts the sandbox in a new directory. The caller must stop it. */
  constructor(icctl: string, directory: string, shape: Shape) {
    this.#icctl = icctl;
    this.#directory = directory;
    this.#shape = shape;
    this.#zones = range(shape.zones ?? 2).map((i) => i + 1);
    this.configOption = `--config=${join(directory, "config.toml")}`;
    const example = shape.isKubeOvn ? "--example=kube-ovn" : "--example";
    run(
      icctl,
      "sandbox",
      `--dir=${directory}`,
      "--keep",
      example,
      ...this.#zones.map((zone) => `--zone=az${zone}`),
    );
  }

  populate(size: number): void {
    const { getTransitSwitch, prepare, addItem } = this.#shape;
    if (getTransitSwitch !== undefined) {
      const commands = new Set(range(size).map((i) => `ts-add ${getTransitSwitch(i)}`));
      run(
        "ovn-ic-nbctl",
        `--db=unix:${this.#directory}/ic/ovn_ic_nb_db.sock`,
        ...joinCtlCommands(...commands),
      );
      this.#waitForConvergence();
    }
    for (const zone of this.#zones) {
      const pending = prepare?.(zone) ?? [];
      for (const i of range(size)) {
        pending.push(...addItem(zone, i));
        if (pending.length >= MAX_COMMANDS_PER_TRANSACTION) this.#runCtl("nb", zone, pending.splice(0));
      }
      this.#runCtl("nb", zone, ["--wait=sb sync", ...pending]);
      this.#bindPorts(zone);
    }
    this.#waitForConvergence();
  }

  causeOutage(size: number): void {
    const { database, listCommands } = this.#shape.outage;
    this.#runCtl(database, 1, listCommands(size));
    this.#waitForConvergence();
  }

  saveSnapshot(file: string): void {
    run(this.#icctl, "snapshot", "save", "--overwrite", file, this.configOption);
  }

  stop(): void {
    run(this.#icctl, "sandbox", "--stop", this.#directory);
  }

  #getRemote(database: "nb" | "sb", zone: number): string {
    return `unix:${this.#directory}/az${zone}/ovn${database}_db.sock`;
  }

  #runCtl(database: "nb" | "sb", zone: number, commands: readonly string[]): string {
    return run(
      `ovn-${database}ctl`,
      `--db=${this.#getRemote(database, zone)}`,
      ...joinCtlCommands(...commands),
    );
  }

  /** Binds all ports to the zone's gateway. `lsp-bind` would index all ports again for each port. */
  #bindPorts(zone: number): void {
    const name = this.#shape.isKubeOvn ? `node${zone}1` : `gw${zone}`;
    const chassis = ["uuid", this.#runCtl("sb", zone, [`get Chassis ${name} _uuid`])];
    const updates = ["", "chassisredirect"].map((type) => ({
      op: "update",
      table: "Port_Binding",
      where: [["type", "==", type]],
      row: { chassis, up: true },
    }));
    run(
      "ovsdb-client",
      "transact",
      this.#getRemote("sb", zone),
      JSON.stringify(["OVN_Southbound", ...updates]),
    );
  }

  #waitForConvergence(): void {
    run(this.#icctl, "wait", "--all", "--timeout=120", this.configOption);
    for (const zone of this.#zones) this.#runCtl("nb", zone, ["--wait=sb sync"]);
  }
}
