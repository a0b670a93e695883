/**
 * A Debian container in which systemd runs the databases, northd and ovn-ic from the OVN packages. The
 * container has its own network. All changes are discarded when the container stops.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

/**
 * A shell command that succeeds when the container is ready. It queries each database, because systemd does
 * not track when the databases start accepting connections.
 */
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
        // Do not register the container with the host, because the host may not run systemd.
        "--register=no",
        "--keep-unit",
        `--machine=ovn-ic-tools-${process.pid}`,
        "--console=pipe",
      ],
      log,
      // Use the unified cgroup hierarchy, which Debian sid requires and Debian bookworm also supports.
      { env: { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1" } },
    );
    let machine = new DebianMachine(container, 0);
    const isUp = async () => {
      if (!container.running) throw new Error(`the container failed to start: ${readFileSync(log, "utf8")}`);
      // Look up the PID on every attempt. The first child process of systemd-nspawn only sets up the
      // container; it is not the container's init process.
      const children = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8");
      machine = new DebianMachine(container, Number.parseInt(children, 10));
      return machine.run("sh", "-c", READY).then(
        () => true,
        () => false,
      );
    };
    await waitUntil(isUp, "the container is running");
    // Remove policy-rc.d, which was needed only to prevent packages from starting services during the image
    // build.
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

  /** Returns the response to a request for `/metrics` on a loopback port, or the error if the request fails. */
  scrape(port: number): Promise<string> {
    // The container has no HTTP client.
    const request = "GET /metrics HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    const script = `exec 3<>/dev/tcp/127.0.0.1/${port} && printf '${request}' >&3 && cat <&3`;
    return this.run("bash", "-c", script).catch(String);
  }

  /** Returns the host path of a file or socket in the container. */
  path(file: string): string {
    return join(`/proc/${this.#init}/root`, file);
  }

  /** Kills the container without a shutdown. */
  stop(): Promise<void> {
    // Kill the container's init process, because killing systemd-nspawn does not stop the container.
    if (this.#init > 0) process.kill(this.#init, "SIGKILL");
    return this.#container.kill();
  }
}
