/**
 * Generators for random write commands. The generators also inject the faults that some of these commands are
 * meant to repair.
 */
import { writeFileSync } from "node:fs";
import { runIcctl } from "#test/harness/programs/ic-daemon";
import type { Choices } from "./choices.ts";
import type { DeployedZone, Deployment } from "./deployment.ts";
import { SPARE_SWITCH } from "./deployment.ts";
import type { ManifestNode } from "./manifest-edits.ts";
import { editManifest } from "./manifest-edits.ts";

export interface StepContext {
  readonly deployment: Deployment;
  readonly choices: Choices;
  /** The command's target zone. */
  readonly zone: DeployedZone;
  /** The manifest and the snapshot file from the start of the sequence. */
  readonly initial: { readonly manifest: string; readonly snapshot: string };
  /** Adds a line to the report of a failed sequence. */
  log(line: string): void;
}

export interface Step {
  /** The arguments of ovn-icctl, without the options that all write commands share. */
  readonly args: readonly string[];
  /** The name that the zone will have after the command is applied. */
  readonly newName?: string;
  /** Whether the zone's controller was stopped for the command. */
  readonly isControllerStopped?: boolean;
}

/**
 * Returns the next command. A generator may first change the deployment. The test does not check the effects
 * of those changes.
 */
type StepGenerator = (context: StepContext) => Step | Promise<Step>;

/** Returns the current configuration as a manifest in JSON. */
export async function exportManifest(): Promise<string> {
  const { status, stdout, stderr } = await runIcctl(["export", "--json"]);
  // An injected stale zone has no databases. The export of the other zones is still complete.
  const lacksOnlyStaleZones = /^[^\n]*cannot read the databases of stale-\d+(, stale-\d+)*\n?$/.test(stderr);
  if (status !== 0 && !lacksOnlyStaleZones) throw new Error(`export failed: ${stderr}`);
  return stdout;
}

function pickOtherZone({ deployment, choices, zone }: StepContext): DeployedZone {
  return choices.pick(deployment.zones.filter((other) => other !== zone));
}

const attach: StepGenerator = (context) => {
  const { deployment, choices } = context;
  const { zones, layout } = deployment;
  const detached = zones.filter(({ setup }) => !setup.attached);
  const zone = detached.length > 0 && choices.chance(0.6) ? choices.pick(detached) : context.zone;
  const other = pickOtherZone({ ...context, zone });
  const { transitSwitch } = layout;
  const [network = ""] = zone.attachment.networks;
  const addresses = [
    network,
    network.replace(/\d+\//, "29/"),
    other.attachment.networks[0],
    "169.254.99.1/24",
  ];
  const gateways = [...zone.gateways, zone.vm.chassis, other.gateways[0], "missing"];
  const filters = [zone.subnets[0], other.subnets[0], "172.16.0.0/12", "all", "10.0.0.0/33"];
  return {
    args: [
      "attach",
      `${zone.name}/${zone.router}`,
      choices.chance(0.03) ? "missing" : choices.pick([transitSwitch, transitSwitch, SPARE_SWITCH]),
      ...choices.maybe(0.25, `--address=${choices.pick(addresses)}`),
      ...choices.maybe(0.25, `--gateway=${choices.pick(gateways)}`),
      ...choices.maybe(0.2, `--advertise=${choices.pick(filters)}`),
      ...choices.maybe(0.2, `--learn=${choices.pick(filters)}`),
      ...choices.maybe(0.1, "--mac=02:00:00:aa:00:01"),
      ...choices.maybe(0.1, "--tag=blue"),
      ...choices.maybe(
        0.1,
        `--router-port=${choices.pick([`extra-${zone.id}`, zone.uplink.neighbor?.routerPort ?? "extra"])}`,
      ),
      ...choices.maybe(0.05, `--switch-port=${other.attachment.switchPort}`),
      ...choices.maybe(0.1, "--no-routes"),
    ],
  };
};

const detach: StepGenerator = ({ deployment, choices, zone }) => ({
  args: [
    "detach",
    `${zone.name}/${zone.router}`,
    choices.chance(0.8) ? deployment.layout.transitSwitch : SPARE_SWITCH,
    ...choices.maybe(
      0.2,
      `--router-port=${choices.pick([zone.attachment.routerPort, zone.uplink.neighbor?.routerPort ?? "missing"])}`,
    ),
  ],
});

const apply: StepGenerator = async ({ deployment, choices, initial, log }) => {
  const isRollback = choices.chance(0.25);
  const manifest: ManifestNode = JSON.parse(isRollback ? initial.manifest : await exportManifest());
  log(`manifest: the ${isRollback ? "initial" : "current"} export`);
  for (let edits = choices.pick(isRollback ? [0, 1] : [1, 1, 2, 3]); edits > 0; edits--)
    log(`manifest: ${editManifest(manifest, deployment, choices)}`);
  const file = deployment.getPath("manifest.json");
  writeFileSync(file, JSON.stringify(manifest));
  return { args: ["apply", file, ...choices.maybe(0.5, "--prune")] };
};

const undrain: StepGenerator = async ({ deployment, choices, zone, log }) => {
  if (choices.chance(0.8)) {
    const { status } = await runIcctl(["az", "drain", zone.name, "--yes"]);
    log(`$ ovn-icctl az drain ${zone.name} --yes: exit status ${status}`);
    await deployment.settle();
  }
  return { args: ["az", "undrain", zone.name] };
};

const decommission: StepGenerator = async (context) => {
  const isControllerStopped = context.choices.chance(0.8);
  if (isControllerStopped) await stopController(context);
  return { args: ["az", "decommission", context.zone.name], isControllerStopped };
};

const rename: StepGenerator = (context) => {
  const newName = context.choices.chance(0.8) ? `${context.zone.name}x` : pickOtherZone(context).name;
  return { args: ["az", "rename", context.zone.name, newName], newName };
};

const restore: StepGenerator = async (context) => {
  const { deployment, choices, initial } = context;
  const { transitSwitch } = deployment.layout;
  await injectFault(context, [
    `ic --if-exists ts-del ${choices.pick([transitSwitch, SPARE_SWITCH])}`,
    "ic --may-exist ts-add ts-new",
    `ic --if-exists set Transit_Switch ${transitSwitch} other_config:subnet=169.254.99.0/24`,
    "ic set IC_NB_Global . options:comment=changed",
  ]);
  return { args: ["snapshot", "restore", initial.snapshot] };
};

const fixConfiguration: StepGenerator = async (context) => {
  const { choices, zone } = context;
  const { id, router, attachment, gateways } = zone;
  const other = pickOtherZone(context);
  const [network = "", ...otherFamilies] = attachment.networks;
  const setRouterPort = `${id} --if-exists set Logical_Router_Port ${attachment.routerPort}`;
  const setSwitchPort = `${id} --if-exists set Logical_Switch_Port ${attachment.switchPort}`;
  const setIpv4 = (cidr = "") =>
    `${setRouterPort} networks=${[cidr, ...otherFamilies].map((address) => `"${address}"`).join()}`;
  const repairable = [
    `${setSwitchPort} addresses=[]`,
    `${setRouterPort} gateway_chassis=[] ha_chassis_group=[]`,
  ];
  await injectFault(
    context,
    choices.chance(0.5)
      ? repairable
      : [
          `${id} remove NB_Global . options ${choices.pick(["ic-route-adv", "ic-route-learn"])}`,
          `${id} set NB_Global . options:${choices.pick(["ic-route-lern=true", "ic-route-adv=yes", "ic_route_learn_default=true"])}`,
          `${id} set NB_Global . options:${choices.pick(["ic-route-denylist", "ic-route-denylst"])}=${other.subnets[0]}`,
          `${id} set Logical_Router ${router} options:ic-route-filter-adv=10.0.0.0/33`,
          `${id} --may-exist lr-policy-add ${router} 32000 'ip4.dst == ${other.subnets[0]}' drop`,
          `${id} --may-exist lr-route-add ${router} 172.16.0.0/16 ${network.replace(/\d+\/\d+/, "28")}`,
          `${id}.sb set Chassis ${choices.pick(gateways)} other_config:is-interconn=false`,
          `${setRouterPort} enabled=false`,
          setIpv4(other.attachment.networks[0]),
          setIpv4(network.replace(/\d+$/, choices.pick(["16", "32"]))),
          `${setSwitchPort} ${choices.pick(['addresses="02:00:00:aa:00:02"', "options:router-port=missing", 'type=""'])}`,
          `ic.sb create Availability_Zone name=stale-${choices.pick([...Array(1000).keys()])}`,
        ],
  );
  return { args: ["doctor", "--fix"] };
};

/** Leaves stale rows in a zone whose controller is stopped. Some of these rows still carry traffic. */
const fixStaleRows: StepGenerator = async (context) => {
  const { deployment, choices } = context;
  const other = pickOtherZone(context);
  await stopController(context);
  await injectFault(context, [
    `ic --if-exists ts-del ${choices.pick([SPARE_SWITCH, deployment.layout.transitSwitch])}`,
    `${other.id} remove NB_Global . options ic-route-adv`,
    `${other.id}.sb set Chassis ${choices.pick(other.gateways)} other_config:is-interconn=false`,
    `${other.id} --if-exists lsp-del ${other.attachment.switchPort}`,
  ]);
  return { args: ["doctor", "--fix"], isControllerStopped: true };
};

async function stopController({ deployment, zone, log }: StepContext): Promise<void> {
  log(`stop the controller of ${zone.name}`);
  await deployment.restartControllers(zone);
  await deployment.settle();
}

async function injectFault(
  { deployment, choices, log }: StepContext,
  faults: readonly string[],
): Promise<void> {
  const fault = choices.pick(faults);
  log(`fault: ${fault}`);
  await deployment.lab.run([fault]);
  await deployment.settle();
}

/** The generators, keyed by command name. */
export const STEP_GENERATORS = {
  attach,
  detach,
  apply,
  drain: ({ zone }) => ({ args: ["az", "drain", zone.name] }),
  undrain,
  rename,
  decommission,
  restore,
  fix: (context) => (context.choices.chance(0.3) ? fixStaleRows : fixConfiguration)(context),
} satisfies Record<string, StepGenerator>;

export type StepKind = keyof typeof STEP_GENERATORS;

const WEIGHTS: Readonly<Record<StepKind, number>> = {
  attach: 7,
  detach: 3,
  apply: 7,
  drain: 2,
  undrain: 1,
  rename: 1,
  decommission: 1,
  restore: 2,
  fix: 4,
};

/** The kinds of steps. A kind that appears more often in this list is chosen more often. */
export const WEIGHTED_STEP_KINDS = Object.entries(WEIGHTS).flatMap(([kind, weight]) =>
  Array<StepKind>(weight).fill(kind as StepKind),
);
