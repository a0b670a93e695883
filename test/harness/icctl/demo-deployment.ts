/**
 * A realistic deployment: six zones on five transit switches, with a few misconfigurations. Used by the topology
 * tests and the image in docs/.
 */
import type { Sandbox } from "#sandbox/index";
import { startSandbox } from "#sandbox/index";
import { joinCtlCommands } from "../command-line.ts";
import { programCommand } from "../programs/built-programs.ts";
import { runOrThrow } from "../programs/process.ts";

/** The zones attached to each transit switch. */
const ZONES_BY_SWITCH = {
  backbone: ["ams1", "fra1", "lon1", "mad1", "par1", "sto1"],
  storage: ["ams1", "fra1", "sto1"],
  payments: ["fra1", "lon1"],
  voice: ["lon1", "mad1", "par1"],
  backup: ["ams1", "sto1"],
} as const;

export const DEMO_ZONES = ZONES_BY_SWITCH.backbone;
type DemoZone = (typeof DEMO_ZONES)[number];

/**
 * Starts the deployment. The programs must be built.
 *
 * @param run runs a command, and throws if it fails. By default, each command starts a process.
 */
export async function startDemoDeployment(run = runOrThrow): Promise<Sandbox> {
  const sandbox = await startSandbox({ azs: DEMO_ZONES, routes: true });
  try {
    await sandbox.run(
      "ovn-ic-nbctl",
      joinCtlCommands(...Object.keys(ZONES_BY_SWITCH).map((name) => `ts-add ${name}`)),
    );
    await Promise.all(DEMO_ZONES.map((zone) => addRouter(sandbox, zone)));
    await syncAllZones(sandbox, run);
    await Promise.all(DEMO_ZONES.map((zone) => attachToSwitches(sandbox, zone)));
    // The Madrid zone filters out routes from the Stockholm zone. Madrid also lacks a gateway on one of the
    // transit switches.
    const deny = "options:ic-route-denylist=10.6.0.0/16";
    await sandbox.run("ovn-nbctl", ["--wait=sb", "set", "NB_Global", ".", deny], "mad1");
    for (let round = 0; round < 3; round++) await syncAllZones(sandbox, run);
    return sandbox;
  } catch (error) {
    await sandbox.stop();
    throw error;
  }
}

/** Runs one sync in each zone. */
async function syncAllZones(sandbox: Sandbox, run: typeof runOrThrow): Promise<void> {
  for (const zone of DEMO_ZONES) {
    const env = { ...process.env, ...sandbox.env, ...getZoneEnv(sandbox, zone) };
    await run([...programCommand("ovn-icctl"), "sync"], env);
  }
}

/** Returns the environment variables that select a zone's NB and SB. */
export function getZoneEnv(sandbox: Sandbox, zone: DemoZone): NodeJS.ProcessEnv {
  const { nb, sb } = sandbox.azs.get(zone) ?? {};
  return { OVN_NB_DB: nb, OVN_SB_DB: sb };
}

const getZoneNumber = (zone: DemoZone) => DEMO_ZONES.indexOf(zone) + 1;

/** Adds two gateways, and a router with two connected networks and a static route. */
async function addRouter(sandbox: Sandbox, zone: DemoZone): Promise<void> {
  const n = getZoneNumber(zone);
  await sandbox.run(
    "ovn-sbctl",
    joinCtlCommands(
      ...[1, 2].flatMap((i) => [
        `chassis-add ${zone}-gw${i} geneve 192.0.2.${n}${i}`,
        `set Chassis ${zone}-gw${i} hostname=gw${i}.${zone}.example.net other_config:is-interconn=true`,
      ]),
    ),
    zone,
  );
  await sandbox.run(
    "ovn-nbctl",
    joinCtlCommands(
      "lr-add edge",
      `lrp-add edge edge-web 0a:00:00:0${n}:01:01 10.${n}.0.1/22`,
      `lrp-add edge edge-data 0a:00:00:0${n}:02:01 10.${n}.16.1/24 2001:db8:${n}::1/64`,
      ...["web", "data"].flatMap((name) => [
        `ls-add ${name}`,
        `lsp-add ${name} ${name}-edge`,
        `set Logical_Switch_Port ${name}-edge type=router addresses=router options:router-port=edge-${name}`,
      ]),
      `lr-route-add edge 172.16.${n}.0/24 10.${n}.0.254`,
    ),
    zone,
  );
}

async function attachToSwitches(sandbox: Sandbox, zone: DemoZone): Promise<void> {
  const n = getZoneNumber(zone);
  for (const [i, [name, zones]] of Object.entries(ZONES_BY_SWITCH).entries()) {
    if (!(zones as readonly string[]).includes(zone)) continue;
    const [routerPort, switchPort] = [`edge-${name}`, `${name}-${zone}`];
    const isBound = !(zone === "mad1" && name === "voice");
    const gateways = i % 2 === 0 ? [`${zone}-gw1`, `${zone}-gw2`] : [`${zone}-gw2`, `${zone}-gw1`];
    await sandbox.run(
      "ovn-nbctl",
      joinCtlCommands(
        `--wait=sb lrp-add edge ${routerPort} aa:00:00:00:0${i}:0${n} 169.254.${100 + i}.${n}/24 fd00:${100 + i}::${n}/64`,
        ...(isBound
          ? gateways.map(
              (gateway, rank) => `lrp-set-gateway-chassis ${routerPort} ${gateway} ${20 - 10 * rank}`,
            )
          : []),
        `lsp-add ${name} ${switchPort}`,
        `lsp-set-type ${switchPort} router`,
        `lsp-set-addresses ${switchPort} router`,
        `lsp-set-options ${switchPort} router-port=${routerPort}`,
      ),
      zone,
    );
    if (isBound)
      await sandbox.run("ovn-sbctl", ["lsp-bind", `cr-${routerPort}`, ...gateways.slice(0, 1)], zone);
  }
}
