/** Starts the subcommands of `ovn-icctl` that export metrics. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import type { Namespace } from "#test/e2e/namespaces";
import { programCommand } from "#test/harness/programs/built-programs";
import { ChildDaemon } from "#test/harness/programs/process";
import type { ScrapeTarget } from "./prometheus.ts";
import { readListenAddress } from "./prometheus.ts";

/** A scrape target with its process. */
export interface RunningExporter extends ScrapeTarget {
  readonly process: ChildDaemon;
}

/**
 * Starts `ovn-icctl` with `args`, and waits until it listens. The log is `directory/instance.log`.
 *
 * @param namespace the network namespace of the process; by default, that of Prometheus
 */
export async function startExporter(
  instance: string,
  args: readonly string[],
  directory: string,
  env: NodeJS.ProcessEnv,
  namespace?: Namespace,
): Promise<RunningExporter> {
  const log = join(directory, `${instance}.log`);
  // The log of an earlier process would contain its address.
  rmSync(log, { force: true });
  const command = [...programCommand("ovn-icctl"), ...args, "--metrics-listen=0"];
  await namespace?.ip("link set lo up");
  const process = new ChildDaemon(namespace?.inside(command) ?? command, log, {
    env: { XDG_STATE_HOME: tmpdir(), ...env },
  });
  const own = await readListenAddress(log);
  const address = namespace === undefined ? own : await startRelay(namespace, own, process.exited);
  return { process, address, labels: { instance } };
}

/** Relays connections to an address in a namespace until `ended` resolves, and returns the relay's address. */
async function startRelay(namespace: Namespace, target: string, ended: Promise<void>): Promise<string> {
  const script = `exec 3<>/dev/tcp/${target.replace(":", "/")}; cat <&3 & exec cat >&3`;
  const [program = "", ...args] = namespace.inside(["bash", "-c", script]);
  const server = createServer((socket) => {
    const { stdin, stdout } = spawn(program, args, { stdio: ["pipe", "pipe", "ignore"] });
    pipeline(socket, stdin, () => stdout.destroy());
    pipeline(stdout, socket, () => socket.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  void ended.then(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
