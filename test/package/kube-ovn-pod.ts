/** Runs `ovn-ctl` with the user, the environment and the options of kube-ovn's `ovn-ic-controller` pod. */
import { basename } from "node:path";
import { makeCertificates } from "ovsdb-client-ts/testing";
import type { DebianMachine } from "./debian-machine.ts";

const OVN_CTL = "/usr/share/ovn/scripts/ovn-ctl";
/** The default `PATH` of a container. */
const CONTAINER_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Commands in the pod. Each method returns the command's output. */
export interface KubeOvnPod {
  run(...command: readonly string[]): Promise<string>;
  startController(): Promise<string>;
  stopController(): Promise<string>;
}

/**
 * Adds a network listener to each database, and creates the pod's files.
 *
 * @param protocol the protocol for NB and SB; the IC databases always use TCP
 * @param firstPort the first of four unused ports
 */
export async function createKubeOvnPod(
  machine: DebianMachine,
  protocol: "tcp" | "ssl",
  firstPort: number,
): Promise<KubeOvnPod> {
  const directory = (await machine.run("mktemp", "--directory", "--tmpdir=/run")).trim();
  const options: string[] = [];
  if (protocol === "ssl") {
    const { serverKey, serverCert, ca } = await makeCertificates(machine.path(directory));
    // kube-ovn uses one certificate for the servers and their clients.
    const files = [serverKey, serverCert, ca].map((file) => `${directory}/${basename(file)}`);
    for (const program of ["ovn-nbctl", "ovn-sbctl"]) await machine.run(program, "set-ssl", ...files);
    options.push(...["key", "cert", "ca-cert"].map((name, index) => `--ovn-ic-ssl-${name}=${files[index]}`));
  }
  const databases = [
    ["ovn-ic-nbctl", "--ovn-ic-nb-db", "tcp"],
    ["ovn-ic-sbctl", "--ovn-ic-sb-db", "tcp"],
    ["ovn-nbctl", "--ovn-northd-nb-db", protocol],
    ["ovn-sbctl", "--ovn-northd-sb-db", protocol],
  ] as const;
  for (const [index, [program, option, method]] of databases.entries()) {
    await machine.run(program, "set-connection", `p${method}:${firstPort + index}`);
    // kube-ovn also puts IPv4 addresses in brackets.
    options.push(`${option}=${method}:[127.0.0.1]:${firstPort + index}`);
  }
  await machine.run("chown", "--recursive", "65534", directory);
  const user = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];
  const env = [`PATH=${CONTAINER_PATH}`, `OVN_RUNDIR=${directory}`, `OVN_LOGDIR=${directory}`];
  const run = (...command: readonly string[]) => machine.run(...user, "env", ...env, ...command);
  return {
    run,
    startController: () => run(OVN_CTL, ...options, "start_ic"),
    stopController: () => run(OVN_CTL, "stop_ic"),
  };
}
