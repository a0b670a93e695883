/**
 * The deployment from which docs/production.md starts: three Debian 12 machines, each the central node of a zone,
 * with standalone IC databases on az1 and plain TCP. Each zone has a separate gateway with one VM.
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
/** `set -e` ignores a failure within an `&&` list. This trap ends the script after any failure except that of a `[` test. */
const STOP_AFTER_FAILURE = `trap '[[ $? = 0 || $previous = "[ "* ]] || exit 1; previous=$BASH_COMMAND' DEBUG`;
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

/** The central node of a zone, and the zone's VM. */
export interface ProductionZone {
  readonly host: Host;
  readonly vm: Namespace;
}

export type ProductionHosts = Readonly<Record<HostName, ProductionZone>>;

interface Site {
  readonly directory: string;
  readonly underlay: Namespace;
  readonly cleanUp: CleanUp;
}

export interface ProductionHostsOptions extends Omit<Site, "underlay"> {
  /** The Debian package of ovn-ic-tools. */
  readonly debianPackage: string;
  /** The file that receives all scripts and their output. */
  readonly transcript: string;
}

/** Boots the hosts, and connects their zones through transit switch ts1. az3 runs OVN's controller. */
export async function startProductionHosts(options: ProductionHostsOptions): Promise<ProductionHosts> {
  const { directory, cleanUp } = options;
  const underlay = await Namespace.make();
  cleanUp(() => underlay.remove());
  await underlay.ip(`link add ${BRIDGE} type bridge`, `link set ${BRIDGE} up`);
  await runOrThrow(["ssh-keygen", "-q", "-N", "", "-t", "ed25519", "-f", join(directory, "id_ed25519")]);

  const start = async (name: HostName) => {
    const host = await bootHost(name, { ...options, underlay });
    if (name === "az1") await startIcDatabases(host);
    return { host, vm: await startZone(host, { directory, underlay, cleanUp }) };
  };
  return { az1: await start("az1"), az2: await start("az2"), az3: await start("az3") };
}

async function bootHost(name: HostName, options: ProductionHostsOptions & Site): Promise<Host> {
  const { directory, underlay, cleanUp } = options;
  const { root } = ensureDebianOvn("debian", "bookworm");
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
  if (name !== "az3") await host.runScript("ovn-ic-tools use");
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

async function startIcDatabases(host: Host): Promise<void> {
  await host.runScript(`
    ovn-ic-nbctl set-connection ptcp:6645
    ovn-ic-sbctl set-connection ptcp:6646
    ovn-ic-nbctl ts-add ts1 -- set Transit_Switch ts1 other_config:subnet=169.254.100.0/24`);
}

/** Starts a zone's gateway and its controller, attaches a router, and returns the VM. */
async function startZone(host: Host, { directory, underlay, cleanUp }: Site): Promise<Namespace> {
  const number = getNumber(host.name);
  const mac = `0a:00:00:00:0${number}:02`;
  const gateway = await Chassis.start(
    {
      name: `gw${number}`,
      directory,
      zone: { sb: `unix:${host.machine.path("/run/ovn/ovnsb_db.sock")}` },
      underlay,
      bridge: BRIDGE,
      address: `198.51.100.${number}`,
      gateway: true,
      // The gateways already run the release to which docs/upgrades.md upgrades the central nodes.
      installation: findInstallation(ensureOvnRoot("25.03.0")),
      datapath: "netdev",
    },
    (made) => cleanUp(() => made.kill()),
  );
  const vm = await gateway.addVm("vm", mac, getVmAddress(host.name), `10.0.${number}.1`);
  cleanUp(() => vm.remove());
  await host.runScript(`
    export OVN_IC_NB_DB=tcp:192.0.2.1:6645 OVN_IC_SB_DB=tcp:192.0.2.1:6646
    ovn-nbctl set NB_Global . name=${host.name} -- lr-add lr${number} -- ls-add ls \\
      -- lrp-add lr${number} lr-ls 0a:00:00:00:0${number}:01 10.0.${number}.1/24 \\
      -- lsp-add ls ls-lr -- set Logical_Switch_Port ls-lr type=router addresses=router options:router-port=lr-ls \\
      -- lsp-add ls vm -- lsp-set-addresses vm "${mac} ${getVmAddress(host.name)}"
    ovn-sbctl --timeout=60 wait-until Chassis gw${number}
    echo "--ic-nb-db=$OVN_IC_NB_DB --ic-sb-db=$OVN_IC_SB_DB" >/etc/ovn/ovn-ic-db-params.conf
    systemctl restart ovn-ic
    ovn-icctl wait --zone ${host.name}
    ovn-icctl attach lr${number} ts1 --yes --wait`);
  return vm;
}
