/** OpenSSH's server on a loopback port. `scripts/setup.sh` unpacks it in `.cache/tools` unless it is installed. */

import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { createServer } from "node:net";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { waitUntil } from "../wait.ts";
import { createTempDirectory, ROOT } from "./ic-daemon.ts";
import { runOrThrow } from "./process.ts";

const UNPACKED = join(ROOT, ".cache/tools/wrappers/bin");

/** As root, sshd needs a directory and an account for privilege separation. A mount namespace provides them. */
const PRIVILEGE_SEPARATION_SCRIPT = `mount -t tmpfs -o mode=755 none /run && mkdir -m 755 /run/sshd &&
printf 'root:*:0:0::/:/bin/sh\\nsshd:*:65534:65534::/:/bin/false\\n' >/run/passwd &&
mount --bind /run/passwd /etc/passwd && exec "$@"`;

/**
 * Serves SSH until the test ends. Returns the `ssh` command line that logs in as the current user.
 *
 * @param mode `MaxStartups` applies only to a `daemon`
 */
export async function startSshd(mode: "inetd" | "daemon" = "inetd"): Promise<string[]> {
  const directory = createTempDirectory();
  const [key, knownHosts] = [join(directory, "key"), join(directory, "known_hosts")];
  await runOrThrow(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key]);
  writeFileSync(knownHosts, `* ${readFileSync(`${key}.pub`, "utf8")}`);
  const command = [
    ...(process.geteuid?.() === 0
      ? ["unshare", "--mount", "sh", "-c", PRIVILEGE_SEPARATION_SCRIPT, "sh"]
      : []),
    ...getSshdCommand(),
    ...["-f/dev/null", `-h${key}`, `-oAuthorizedKeysFile=${key}.pub`, "-oStrictModes=no"],
    // The default key exchange takes much more CPU time.
    ...["-oAuthenticationMethods=publickey", "-oKexAlgorithms=ecdh-sha2-nistp256"],
  ];
  const port = await (mode === "inetd" ? serveLikeInetd(command) : startDaemon(command));
  const identity = [`-i${key}`, "-oIdentitiesOnly=yes", `-oUserKnownHostsFile=${knownHosts}`];
  return ["ssh", "-T", "-F/dev/null", ...identity, `-p${port}`, "127.0.0.1"];
}

/** In inetd mode, each sshd exits with its connection, and the kernel can choose the port. */
async function serveLikeInetd([program = "", ...args]: string[]): Promise<number> {
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    spawn(program, [...args, "-i"], { stdio: [socket, socket, "inherit"] });
    socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** sshd cannot choose a free port, so it is started again if another process has taken the port. */
async function startDaemon([program = "", ...args]: string[]): Promise<number> {
  for (;;) {
    const port = randomInt(10_000, 30_000);
    const options = ["-D", "-e", "-oPidFile=none", `-oListenAddress=127.0.0.1:${port}`];
    const daemon = spawn(program, [...args, ...options], { stdio: ["ignore", "ignore", "pipe"] });
    onTestFinished(() => void daemon.kill());
    let log = "";
    daemon.stderr.on("data", (chunk) => {
      log += chunk;
    });
    const isListening = () => log.includes("Server listening");
    await waitUntil(() => isListening() || daemon.stderr.closed, "sshd listens or has exited");
    if (isListening()) return port;
    if (!log.includes("Address already in use")) throw new Error(`cannot start sshd: ${log}`);
  }
}

function getSshdCommand(): string[] {
  if (!existsSync(join(UNPACKED, "sshd"))) return ["/usr/sbin/sshd"];
  // OpenSSH 9.8 and 10.0 moved parts of the server to these programs.
  const parts = Object.entries({ SshdSessionPath: "sshd-session", SshdAuthPath: "sshd-auth" })
    .filter(([, name]) => existsSync(join(UNPACKED, name)))
    .map(([option, name]) => `-o${option}=${join(UNPACKED, name)}`);
  return [join(UNPACKED, "sshd"), ...parts];
}
