/**
 * A machine with Debian and OVN, as its packages set it up: systemd runs, and with it the databases, northd
 * and C's controller. It has a network of its own, and forgets all when it ends.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

/** systemd doesn't know when databases answer. */
const READY =
  "systemctl is-active multi-user.target && ovn-nbctl show && ovn-sbctl show && ovn-ic-nbctl show && ovn-ic-sbctl show";

export class DebianMachine {
  readonly #container: ChildDaemon;
  /** The process that is number 1 within. */
  readonly #init: number;

  private constructor(container: ChildDaemon, init: number) {
    this.#container = container;
    this.#init = init;
  }

  /**
   * @param root of an installation; nothing is written there
   * @param log where the machine's console goes
   */
  static async boot(root: string, log: string): Promise<DebianMachine> {
    const container = new ChildDaemon(
      [
        "systemd-nspawn",
        `--directory=${root}`,
        "--volatile=overlay",
        "--boot",
        "--private-network",
        // There may be no systemd outside.
        "--register=no",
        "--keep-unit",
        `--machine=ovn-ic-tools-${process.pid}`,
        "--console=pipe",
      ],
      log,
      // What Debian sid needs, and bookworm can do with.
      { env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1" } },
    );
    let machine = new DebianMachine(container, 0);
    const isUp = async () => {
      if (!container.running) throw new Error(`the machine doesn't start: ${readFileSync(log, "utf8")}`);
      // The first of its children only makes the machine.
      const children = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8");
      machine = new DebianMachine(container, Number.parseInt(children, 10));
      return machine.run("sh", "-c", READY).then(
        () => true,
        () => false,
      );
    };
    await waitUntil(isUp, "the machine is up");
    // Packages that are installed while the machine is made must not start services; from now on they may.
    await machine.run("rm", "-f", "/usr/sbin/policy-rc.d");
    return machine;
  }

  /** Runs a command as root; gives what it prints. */
  run(...command: readonly string[]): Promise<string> {
    return runOrThrow([
      "nsenter",
      `--target=${this.#init}`,
      "--all",
      "env",
      "--ignore-environment",
      "PATH=/usr/sbin:/usr/bin:/sbin:/bin",
      "DEBIAN_FRONTEND=noninteractive",
      ...command,
    ]);
  }

  /** A file of the machine as it is called outside. Sockets work, too. */
  path(file: string): string {
    return join(`/proc/${this.#init}/root`, file);
  }

  /** As a power cut. */
  stop(): Promise<void> {
    // What made the machine doesn't take it along when it is killed: its first process does.
    if (this.#init > 0) process.kill(this.#init, "SIGKILL");
    return this.#container.kill();
  }
}
