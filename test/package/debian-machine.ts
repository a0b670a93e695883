/**
 * A Debian container in which systemd runs the databases, northd and ovn-ic from the OVN packages. The
 * container has its own network. Changes survive a reboot, and are discarded when the container stops.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Namespace } from "../e2e/namespaces.ts";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { waitUntil } from "../harness/wait.ts";

/**
 * A shell command that succeeds when the container is ready. It queries each database, because systemd does
 * not track when the databases start accepting connections.
 */
const READY = `systemctl is-active multi-user.target && ovn-nbctl show && ovn-sbctl show &&
  ovn-ic-nbctl --no-leader-only show && ovn-ic-sbctl --no-leader-only show`;

const OVERLAY = "/run/systemd/overlay";
/** The exit status of systemd-nspawn after a reboot in the container. */
const REBOOT_STATUS = 133;

/**
 * A shell script that mounts an overlay of the directory `$1`, and runs the other arguments once for each boot, in
 * a child of the cgroup `$0`. Only the unified hierarchy is mounted. The host may not run systemd, and several
 * containers would then share one cgroup and one `/run/systemd`.
 */
const RUN_CONTAINER = `
  mkdir -p /run/systemd
  mount -t tmpfs tmpfs /run/systemd
  mkdir -p ${OVERLAY}/upper ${OVERLAY}/work ${OVERLAY}/root
  mount -t overlay -o "lowerdir=$1,upperdir=${OVERLAY}/upper,workdir=${OVERLAY}/work" overlay ${OVERLAY}/root
  shift
  until unshare --mount sh -ec '
    mkdir "$0/$$"
    echo $$ >"$0/$$/cgroup.procs"
    umount --recursive --lazy /sys/fs/cgroup
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    exec "$@"' "$0" "$@"
  do [ $? = ${REBOOT_STATUS} ]; done`;

const ENVIRONMENT = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root", "DEBIAN_FRONTEND=noninteractive"];

/** Creates a child of this process's cgroup in the unified hierarchy, and returns its directory. */
async function createCgroup(): Promise<string> {
  const mounts = await runOrThrow(["findmnt", "--types=cgroup2", "--noheadings", "--output=TARGET"]);
  const parent = /^0::(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1] ?? "/";
  const directory = join(mounts.split("\n")[0] ?? "", parent, `ovn-ic-tools-${randomUUID()}`);
  mkdirSync(directory);
  return directory;
}

/** Returns NaN if the process has no child, or has exited. */
async function readFirstChild(pid: number | undefined): Promise<number> {
  return Number.parseInt(await readFile(`/proc/${pid}/task/${pid}/children`, "utf8").catch(() => ""), 10);
}

export class DebianMachine {
  /** The container's network, which has only a loopback interface at first. */
  readonly network: Namespace;
  readonly #container: ChildDaemon;
  readonly #cgroup: string;
  readonly #log: string;
  /** The host PID of the container's init process. */
  #init = 0;

  private constructor(network: Namespace, container: ChildDaemon, cgroup: string, log: string) {
    this.network = network;
    this.#container = container;
    this.#cgroup = cgroup;
    this.#log = log;
  }

  /**
   * Boots a container.
   *
   * @param root the installation, which is not modified
   * @param log the file for console output
   */
  static async boot(root: string, log: string, hostname = "localhost"): Promise<DebianMachine> {
    const [network, cgroup] = await Promise.all([Namespace.make(), createCgroup()]);
    await network.ip("link set lo up");
    const nspawn = [
      "systemd-nspawn",
      `--directory=${OVERLAY}/root`,
      "--link-journal=no",
      "--boot",
      // With --user, OVN's daemons exit unless they can keep this capability.
      "--capability=CAP_IPC_LOCK",
      `--network-namespace-path=/proc/${network.pid}/ns/net`,
      // Do not register the container with the host, because the host may not run systemd.
      "--register=no",
      "--keep-unit",
      "--machine=ovn-ic-tools",
      "--console=pipe",
    ];
    // Use the unified cgroup hierarchy, which Debian sid requires and Debian bookworm also supports.
    const env = { ...process.env, SYSTEMD_NSPAWN_UNIFIED_HIERARCHY: "1" };
    const command = ["unshare", "--mount", "sh", "-ec", RUN_CONTAINER, cgroup, root, ...nspawn];
    const container = new ChildDaemon(command, log, { env });
    const machine = new DebianMachine(network, container, cgroup, log);
    try {
      await waitUntil(() => machine.#isReady(), "the container is running");
    } catch (error) {
      await machine.stop();
      throw error;
    }
    // Remove policy-rc.d, which was needed only to prevent packages from starting services during the image
    // build.
    await machine.run("rm", "-f", "/usr/sbin/policy-rc.d");
    await machine.run("hostname", hostname);
    writeFileSync(machine.path("/etc/hostname"), `${hostname}\n`);
    return machine;
  }

  /** Shuts the container down, and boots it again. Earlier results of `path` become invalid. */
  async reboot(): Promise<void> {
    // SIGINT requests a reboot; see systemd(1). The shutdown could kill `systemctl reboot` before it exits.
    process.kill(this.#init, "SIGINT");
    await waitUntil(() => !existsSync(`/proc/${this.#init}`), "the container has shut down");
    await waitUntil(() => this.#isReady(), "the container is running");
  }

  async #isReady(): Promise<boolean> {
    const { running, pid } = this.#container;
    if (!running) throw new Error(`the container failed to start: ${readFileSync(this.#log, "utf8")}`);
    // Look up the PID on every attempt. The first child process of systemd-nspawn only sets up the
    // container; it is not the container's init process.
    this.#init = await readFirstChild(await readFirstChild(pid));
    return this.run("sh", "-c", READY).then(
      () => true,
      () => false,
    );
  }

  /** Wraps a command so that it runs as root in the container. */
  inside(command: readonly string[]): string[] {
    return [
      "nsenter",
      `--target=${this.#init}`,
      "--all",
      "env",
      "--ignore-environment",
      ...ENVIRONMENT,
      ...command,
    ];
  }

  /** Runs a command as root and returns its output. */
  run(...command: readonly string[]): Promise<string> {
    return runOrThrow(this.inside(command));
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
  async stop(): Promise<void> {
    await this.#container.kill();
    // Killing only systemd-nspawn would not stop the container.
    writeFileSync(join(this.#cgroup, "cgroup.kill"), "1");
    const events = join(this.#cgroup, "cgroup.events");
    await waitUntil(() => readFileSync(events, "utf8").includes("populated 0"), "the container has stopped");
    await runOrThrow(["find", this.#cgroup, "-depth", "-type", "d", "-delete"]);
    await this.network.remove();
  }
}
