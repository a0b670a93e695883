// Runs "Using real hosts" from docs/tutorial.md without systemd. Each zone is one host, with its own network namespace
// and OVN directories.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { restartControllerFix } from "#analysis/fixes/fixes";
import { OVN_DATA_DIR } from "#client/test/fixtures/ovn-files";
import { findInstallation } from "#sandbox/installation";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { buildDaemonEnv, createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { Chassis } from "../chassis.ts";
import { Namespace, requireNetworking } from "../namespaces.ts";
import { DATAPLANE_TIMEOUT_MS, isReachable } from "../zones.ts";
import { readTutorialSteps } from "./tutorial-steps.ts";

const OVN_CTL = "/usr/share/ovn/scripts/ovn-ctl";
const START_UNIT = "ovn-ic-tools use && systemctl restart ovn-ic";

/** Runs a command line, expects it to succeed and returns its output. */
type HostShell = (line: string) => Promise<string>;

function createHostShell(namespace: Namespace, directory: string): HostShell {
  const env = {
    ...buildDaemonEnv(directory),
    PATH: `${BIN_DIRECTORY}:${process.env.PATH}`,
    HOME: directory,
    OVN_DBDIR: directory,
    OVN_PKGDATADIR: OVN_DATA_DIR,
    OVN_SYSCONFDIR: directory,
  };
  return async (line) => {
    const script = line.replaceAll("/etc/ovn/", `${directory}/ovn/`);
    const { status, stdout, stderr } = await runProgram(namespace.inside(["sh", "-ec", script]), env);
    expect(status, `${line}\n${stdout}${stderr}`).toBe(0);
    return stdout;
  };
}

/** Starts a zone that has a router, a chassis and a VM, but no interconnection settings. */
async function startZone(n: number, underlay: Namespace) {
  const [directory, name] = [createTempDirectory(), `gw${n}`];
  const chassis = await Chassis.create(
    {
      name,
      directory,
      zone: { sb: `unix:${join(directory, name, "ovnsb_db.sock")}` },
      underlay,
      bridge: "underlay",
      address: `198.51.100.${n}`,
      gateway: false,
      installation: findInstallation(undefined),
      datapath: "netdev",
    },
    (made) => onTestFinished(() => made.kill()),
  );
  const run = createHostShell(chassis.namespace, join(directory, name));
  onTestFinished(async () => void (await run(`${OVN_CTL} stop_ic & ${OVN_CTL} stop_northd; wait`)));
  const mac = `0a:00:00:00:0${n}:0a`;
  const vm = await chassis.addVm("vm", mac, `10.0.${n}.10`, `10.0.${n}.1`);
  onTestFinished(() => vm.remove());
  await run(`${OVN_CTL} start_northd
    ovn-nbctl lr-add lr${n} -- lrp-add lr${n} lr-ls 0a:00:00:00:0${n}:01 10.0.${n}.1/24
    ovn-nbctl ls-add ls -- lsp-add ls ls-lr -- lsp-add ls vm -- lsp-set-addresses vm "${mac} 10.0.${n}.10"
    ovn-nbctl set Logical_Switch_Port ls-lr type=router addresses=router options:router-port=lr-ls
    ovn-nbctl --wait=sb sync`);
  chassis.startController();
  await waitUntil(async () => (await run("ovn-sbctl show")).includes("Port_Binding vm"), "the VM is bound");
  return { run, vm, namespace: chassis.namespace };
}

test("the tutorial connects two zones, each from its own node", async () => {
  await requireNetworking();
  const underlay = await Namespace.make();
  onTestFinished(() => underlay.remove());
  await underlay.ip("link add underlay up type bridge");
  const [az1, az2] = await Promise.all([startZone(1, underlay), startZone(2, underlay)]);
  // TCP needs its own link, because the userspace datapath does not complete offloaded checksums.
  await az1.namespace.connect("mgmt", az2.namespace, "mgmt");
  for (const [index, { namespace }] of [az1, az2].entries())
    await namespace.ip(`addr add 192.0.2.${index + 1}/24 dev mgmt`, "link set lo up");
  onTestFinished(async () => void (await az1.run(`${OVN_CTL} stop_ic_ovsdb`)));
  await az1.run(`${OVN_CTL} start_ic_ovsdb`);
  const shells: Record<string, HostShell> = { az1: az1.run, gw1: az1.run, az2: az2.run, gw2: az2.run };

  for (const { host, command, excerpts } of readTutorialSteps()) {
    const output = await shells[host]?.(command.replace(START_UNIT, `${OVN_CTL} start_ic`));
    for (const excerpt of excerpts) expect(output, command).toContain(excerpt);
  }

  // The suggested fix has no options, so the restarted controller must find its remotes in the stored file.
  await az1.run(restartControllerFix("az1").argv.join(" "));
  await az1.run("ovn-icctl wait --zone az1");

  for (const { run } of [az1, az2])
    expect(await run("ovn-appctl -t ovn-ic version")).toContain("ovn-ic-tools");
  await waitUntil(() => isReachable(az1.vm, "10.0.2.10"), "the VM in az2 replies", DATAPLANE_TIMEOUT_MS);
});
