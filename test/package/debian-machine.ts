/**
 * A Debian container in which systemd runs OVN's packaged databases, northd and ovn-ic. It has its own
 * network, and its changes are discarded when it stops.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

/** A readiness check, because systemd does not track when the databases accept connections. */
const READY =
  "systemctl is-active multi-user.target && ovn-nbctl show && ovn-sbctl show && ovn-ic-nbctl show && ovn-ic-sbctl show";

export class DebianMachine {
  readonly #container: ChildDaemon;
  /** The host PID of the container's init process. */
  readonly #init: number;

  private constructor(container: ChildDaemon, init: number) {
    this.#container = container;
    this.#init = init;
  }

  /**
   * Boots a container.
   *
   * @param root the installation, which is not modified
   * @param log the file for console output
   */
  static async boot(root: string, log: string): Promise<DebianMachine> {
    const container = new ChildDaemon(
      [
        "systemd-nspawn",
        `--directory=${root}`,
        "--volatile=overlay",
        "--boot",
        "--private-network",
        // The host may not run systemd.
        "--register=no",
        "--keep-unit",
        `--machine=ovn-ic-tools-${process.pid}`,
        "--console=pipe",
      ],
      log,
      // Required by Debian sid, and supported by bookworm.
      { env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1" } },
    );
    let machine = new DebianMachine(container, 0);
    const isUp = async () => {
      if (!container.running) throw new Error(`the container failed to start: ${readFileSync(log, "utf8")}`);
      // The first child only sets up the container.
      const children = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8");
      machine = new DebianMachine(container, Number.parseInt(children, 10));
      return machine.run("sh", "-c", READY).then(
        () => true,
        () => false,
      );
    };
    await waitUntil(isUp, "the container is running");
    // policy-rc.d kept packages from starting services while the image was built.
    await machine.run("rm", "-f", "/usr/sbin/policy-rc.d");
    return machine;
  }

  /** Runs a command as root and returns its output. */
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

  /** Returns the host path of a file or socket in the container. */
  path(file: string): string {
    return join(`/proc/${this.#init}/root`, file);
  }

  /** Kills the container without a shutdown. */
  stop(): Promise<void> {
    // Killing systemd-nspawn does not stop the container, but killing its init process does.
    if (this.#init > 0) process.kill(this.#init, "SIGKILL");
    return this.#container.kill();
  }
}
