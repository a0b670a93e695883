/**
 * Anonymous network namespaces. Each namespace is kept alive by a holder process, which the kernel kills when
 * the test process exits. The namespace's interfaces and their veth peers are then removed. Nothing is
 * created in the host's namespace, so concurrent runs cannot collide.
 */
import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { runOrThrow } from "../harness/programs/process.ts";
import { withDeadline } from "../harness/wait.ts";

/** Programs required by the packet tests, and their Debian packages. */
const REQUIRED_PROGRAMS = new Map([
  ["ip", "iproute2"],
  ["ping", "iputils-ping"],
  ["nft", "nftables"],
  ["unshare", "util-linux"],
  ["nsenter", "util-linux"],
  ["setpriv", "util-linux"],
  ["ovs-vswitchd", "openvswitch-switch"],
  ["ovn-controller", "ovn-host"],
]);

/**
 * Checks the prerequisites of the packet tests. If a prerequisite is missing, the tests fail instead of being
 * skipped.
 * @throws Error with the name of the missing prerequisite.
 */
export async function requireNetworking(): Promise<void> {
  if (process.getuid?.() !== 0)
    throw new Error("packet tests require root: run `npm run test:all -- test/e2e` as root");
  for (const [program, name] of REQUIRED_PROGRAMS) {
    const found = await runOrThrow(["sh", "-c", `command -v ${program}`]).catch(() => "");
    if (found === "") throw new Error(`${program} is missing: apt-get install ${name}`);
  }
  await runOrThrow(["unshare", "--net", "ip", "link", "set", "lo", "up"]).catch((error: Error) => {
    throw new Error(`cannot create a network namespace: ${error.message}`);
  });
}

export class Namespace {
  readonly #holder: ChildProcess;

  private constructor(holder: ChildProcess) {
    this.#holder = holder;
  }

  static async make(): Promise<Namespace> {
    // The holder process keeps the namespace alive. The process prints a line after entering the namespace.
    const command = ["--pdeathsig", "KILL", "unshare", "--net", "sh", "-c", "echo made; exec sleep infinity"];
    const holder = spawn("setpriv", command, { stdio: ["ignore", "pipe", "inherit"] });
    const ended = once(holder, "exit").then(() => {
      throw new Error("cannot create a network namespace");
    });
    await withDeadline(Promise.race([once(holder.stdout, "data"), ended]), "the network namespace exists");
    ended.catch(() => {});
    return new Namespace(holder);
  }

  get pid(): string {
    return String(this.#holder.pid);
  }

  /** Wraps a command so that it runs in this namespace. */
  inside(command: readonly string[]): string[] {
    return ["nsenter", `--net=/proc/${this.pid}/ns/net`, ...command];
  }

  run(...command: string[]): Promise<string> {
    return runOrThrow(this.inside(command));
  }

  /** Runs `ip` commands, one per line. */
  async ip(...lines: string[]): Promise<void> {
    for (const line of lines) await this.run("ip", ...line.split(" "));
  }

  /** Creates a veth pair between this namespace and `other`. */
  async connect(name: string, other: Namespace, otherName: string): Promise<void> {
    await this.ip(
      `link add ${name} type veth peer name ${otherName} netns ${other.pid}`,
      `link set ${name} up`,
    );
    await other.ip(`link set ${otherName} up`);
  }

  async remove(): Promise<void> {
    if (this.#holder.exitCode !== null || this.#holder.signalCode !== null) return;
    const ended = once(this.#holder, "exit");
    this.#holder.kill("SIGKILL");
    await withDeadline(ended, "the holder of the network namespace has exited");
  }
}
