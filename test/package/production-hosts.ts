/**
 * The deployment from which the guides for real hosts start: three Debian machines, each the central node of a zone
 * without interconnection. Each zone has a separate chassis with one VM.
 */
import { execFile } from "node:child_process";
import { appendFileSync, copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { findInstallation } from "#sandbox/installation";
import { Chassis } from "../e2e/chassis.ts";
import { Namespace } from "../e2e/namespaces.ts";
import type { CleanUp } from "../e2e/zones.ts";
import { ensureDebianOvn, INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { ensureOvnRoot } from "../harness/programs/ovn-releases.ts";
import { ChildDaemon, runOrThrow } from "../harness/programs/process.ts";
import { DebianMachine } from "./debian-machine.ts";

export const HOST_NAMES = ["az1", "az2", "az3"] as const;
export type HostName = (typeof HOST_NAMES)[number];

const BRIDGE = "underlay";
/**
 * `set -e` ignores a failure within an `&&` list. This trap ends the script after any failure, except that of a `[`
 * test or of a command whose status is tested next.
 */
const STOP_AFTER_FAILURE = `trap '[[ $? = 0 || $previous = "[ "* || $BASH_COMMAND = "[[ \\$? "* ]] || exit 1; previous=$BASH_COMMAND' DEBUG`;
const execute = promisify(execFile);
const getNumber = (name: HostName) => HOST_NAMES.indexOf(name) + 1;

/** Returns the address of a zone's VM. */
export const getVmAddress = (name: HostName) => `10.0.${getNumber(name)}.2`;

export class Host {
  readonly name: HostName;
  readonly machine: DebianMachine;
  readonly #transcript: string;

  /** @param transcript the file that receives all scripts and their output */
  constructor(name: HostName, machine: DebianMachine, transcript: string) {
    this.name = name;
    this.machine = machine;
    this.#transcript = transcript;
  }

  /**
   * Runs a bash script in root's home directory, and returns its standard output.
   *
   * @throws Error if a command fails
   */
  async runScript(script: string): Promise<string> {
    const shell = ["bash", "--norc", "-euc", `cd; ${STOP_AFTER_FAILURE}\n${script}`];
    const [file = "", ...args] = this.machine.inside(shell);
    appendFileSync(this.#transcript, `\n[${this.name}]\n${script.trim()}\n---\n`);
    const running = execute(file, args, { timeout: INSTALL_TIMEOUT_MS });
    running.child.stdin?.end();
    const { stdout, stderr } = await running.catch((error: Error & { stdout: string; stderr: string }) => {
      throw new Error(`failed on ${this.name}:\n${script}\n${error.stdout}${error.stderr}`);
    });
    appendFileSync(this.#transcript, stdout + stderr);
    return stdout;
  }
}

/** The central node of a zone, and the zone's gateway and VM. */
export interface ProductionZone {
  readonly host: Host;
  readonly gateway: Chassis;
  readonly vm: Namespace;
}

export type ProductionHosts = Readonly<Record<HostName, ProductionZone>>;

interface Site {
  readonly directory: string;
  readonly underlay: Namespace;
  readonly cleanUp: CleanUp;
}

export interface ProductionHostsOptions extends Omit<Site, "underlay"> {
  readonly suite: "bookworm" | "trixie";
  /** The Debian package of ovn-ic-tools. */
  readonly debianPackage: string;
  /** The file that receives all scripts and their output. */
  readonly transcript: string;
}

/** Boots the hosts, and creates a router and a VM in each zone. */
export async function startProductionHosts(options: ProductionHostsOptions): Promise<ProductionHosts> {
  const { directory, cleanUp } = options;
  const underlay = await Namespace.make();
  cleanUp(() => underlay.remove());
  await underlay.ip(`link add ${BRIDGE} type bridge`, `link set ${BRIDGE} up`);
  await runOrThrow(["ssh-keygen", "-q", "-N", "", "-t", "ed25519", "-f", join(directory, "id_ed25519")]);

  const site = { ...options, underlay };
  const start = async (name: HostName) => startZone(await bootHost(name, site), site);
  return { az1: await start("az1"), az2: await start("az2"), az3: await start("az3") };
}

/** Reboots a zone's central node. The gateway keeps running. */
export async function rebootCentralNode({ host, gateway }: ProductionZone): Promise<void> {
  await host.machine.reboot();
  await gateway.vsctl("set", "Open_vSwitch", ".", `external_ids:ovn-remote="${getSbRemote(host)}"`);
}

function getSbRemote({ machine }: Host): string {
  return `unix:${machine.path("/run/ovn/ovnsb_db.sock")}`;
}

async function bootHost(name: HostName, options: ProductionHostsOptions & Site): Promise<Host> {
  const { directory, underlay, cleanUp } = options;
  const { root } = ensureDebianOvn("debian", options.suite);
  const machine = await DebianMachine.boot(root, join(directory, `${name}.log`), name);
  cleanUp(() => machine.stop());
  await underlay.connect(name, machine.network, "eth0");
  await underlay.ip(`link set ${name} master ${BRIDGE}`);
  await machine.network.ip(`addr add 192.0.2.${getNumber(name)}/24 dev eth0`);
  const mirror = forwardMirror(machine, join(directory, `${name}-mirror.log`));
  cleanUp(() => mirror.kill());

  const names = HOST_NAMES.map((other) => `192.0.2.${getNumber(other)} ${other}\n`);
  appendFileSync(machine.path("/etc/hosts"), names.join(""));
  mkdirSync(machine.path("/root/.ssh"), { recursive: true });
  copyFileSync(join(directory, "id_ed25519"), machine.path("/root/.ssh/id_ed25519"));
  copyFileSync(join(directory, "id_ed25519.pub"), machine.path("/root/.ssh/authorized_keys"));
  writeFileSync(machine.path("/root/.ssh/config"), "StrictHostKeyChecking accept-new\n");

  copyFileSync(options.debianPackage, machine.path("/root/ovn-ic-tools.deb"));
  const host = new Host(name, machine, options.transcript);
  // A central node has no datapath.
  await host.runScript("dpkg --purge ovn-host openvswitch-switch; dpkg --install ovn-ic-tools.deb");
  return host;
}

/** Forwards the Debian mirror's address in a machine to the real mirror, because the machine has no other uplink. */
function forwardMirror(machine: DebianMachine, log: string): ChildDaemon {
  const [, mirror = ""] = readFileSync(machine.path("/etc/apt/sources.list"), "utf8").split(" ");
  const { hostname, port } = new URL(mirror);
  appendFileSync(machine.path("/etc/hosts"), `127.0.0.1 ${hostname}\n`);
  const connect = `nsenter --net=/proc/${process.pid}/ns/net socat - TCP\\:${hostname}\\:${port || 80}`;
  const listen = `TCP-LISTEN:${port || 80},fork`;
  return new ChildDaemon(machine.network.inside(["socat", listen, `EXEC:${connect}`]), log);
}

async function startZone(host: Host, { directory, underlay, cleanUp }: Site): Promise<ProductionZone> {
  const number = getNumber(host.name);
  const mac = `0a:00:00:00:0${number}:02`;
  const gateway = await Chassis.start(
    {
      name: `gw${number}`,
      directory,
      zone: { sb: getSbRemote(host) },
      underlay,
      bridge: BRIDGE,
      address: `198.51.100.${number}`,
      gateway: false,
      // The gateways already run the release to which docs/upgrades.md upgrades the central nodes.
      installation: findInstallation(ensureOvnRoot("25.03.0")),
      datapath: "netdev",
    },
    (made) => cleanUp(() => made.kill()),
  );
  const vm = await gateway.addVm("vm", mac, getVmAddress(host.name), `10.0.${number}.1`);
  cleanUp(() => vm.remove());
  await host.runScript(`
    ovn-nbctl lr-add lr${number} -- ls-add ls \\
      -- lrp-add lr${number} lr-ls 0a:00:00:00:0${number}:01 10.0.${number}.1/24 \\
      -- lsp-add ls ls-lr -- set Logical_Switch_Port ls-lr type=router addresses=router options:router-port=lr-ls \\
      -- lsp-add ls vm -- lsp-set-addresses vm "${mac} ${getVmAddress(host.name)}"
    ovn-sbctl --timeout=60 wait-until Chassis gw${number}`);
  return { host, gateway, vm };
}
