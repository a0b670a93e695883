/** Draws changes, and applies them through the library. */
import type {
  ApplyManifestOptions,
  AttachmentManifest,
  ChangeOptions,
  ChangeResult,
  ChangeSession,
  Manifest,
} from "#operations/index";
import {
  applyManifest,
  attachRouter,
  detachRouter,
  drainGateway,
  drainZone,
  undrainGateway,
  undrainZone,
} from "#operations/index";
import type { Dice } from "../../analysis/assertions/tenants.ts";
import { ZONES } from "../../analysis/assertions/tenants.ts";
import type { Layout, LayoutRouter, TransitLink, ZoneGateways } from "./layout.ts";
import { pickTransitGateways } from "./layout.ts";

export type ChangeKind =
  "attach" | "detach" | "apply" | "gateway drain" | "gateway undrain" | "az drain" | "az undrain";

export interface Change {
  readonly kind: ChangeKind;
  /** The arguments, for the report of a failure. */
  readonly input: unknown;
  run(session: ChangeSession, options: ChangeOptions): Promise<ChangeResult>;
}

/** The port to which a change applies. */
interface Target {
  readonly router: LayoutRouter;
  readonly link: TransitLink;
  readonly gateways: readonly string[];
  /** The name for a manifest or a new transit switch. */
  readonly name: string;
}

/** Draws the change of one layout. Pruning takes two changes, because the manifest must first own the port. */
export function drawLayoutChanges(
  dice: Dice,
  layout: Layout,
  zoneGateways: ZoneGateways,
  name: string,
): Change[] {
  const all = layout.routers.flatMap((router) => router.links.map((link) => ({ router, link })));
  const wantsExisting = dice.chance(0.45);
  const matching = all.filter(({ link }) => link.isAttached === wantsExisting);
  const candidates = matching.length > 0 ? matching : all;
  // A router with an uplink has more to lose, so it is three times as likely.
  const { router, link } = dice.pick(
    candidates.flatMap((own) => (own.router.outside ? [own, own, own] : [own])),
  );
  const target = { router, link, gateways: pickTransitGateways(dice, zoneGateways[router.zone] ?? []), name };
  const remotePrefixes = layout.routers.flatMap((other) => (other === router ? [] : other.prefixes));
  if (!link.isAttached)
    return [dice.chance(0.65) ? drawAttach(dice, target, remotePrefixes) : drawNewPort(dice, target)];
  switch (dice.pick(["detach", "detach", "attach", "edit", "edit", "prune"])) {
    case "detach": {
      const input = { zone: router.zone, router: router.name, transit: link.transit };
      return [{ kind: "detach", input, run: (session, options) => detachRouter(session, input, options) }];
    }
    case "attach":
      return [drawAttach(dice, target, remotePrefixes)];
    case "edit":
      return [drawPortEdit(dice, target, remotePrefixes)];
    case "prune":
      return [
        toApply(buildManifest(target, { networks: link.networks }), { adopt: true }),
        toApply({ version: 1, name }, { prune: true }),
      ];
  }
}

/** Draws a drain and its undrain. They apply to all layouts of the deployment. */
export function drawDrain(dice: Dice, zoneGateways: ZoneGateways): [drain: Change, undrain: Change] {
  const gateways = Object.values(zoneGateways).flatMap((own) => (own.length > 1 ? own : []));
  if (gateways.length > 0 && dice.chance(0.7)) {
    const input = dice.pick(gateways);
    return [
      { kind: "gateway drain", input, run: (session, options) => drainGateway(session, input, options) },
      { kind: "gateway undrain", input, run: (session, options) => undrainGateway(session, input, options) },
    ];
  }
  const input = dice.pick(ZONES);
  return [
    { kind: "az drain", input, run: (session, options) => drainZone(session, input, options) },
    { kind: "az undrain", input, run: (session, options) => undrainZone(session, input, options) },
  ];
}

function drawAttach(
  dice: Dice,
  { router, link, gateways }: Target,
  remotePrefixes: readonly string[],
): Change {
  const filterChance = link.isAttached ? 0.3 : 0.1;
  const input = {
    zone: router.zone,
    router: router.name,
    transit: link.transit,
    addresses: link.networks,
    ...(dice.chance(link.isAttached ? 0.8 : 0.5) && {
      gateways: gateways.map((chassis, i) => ({ chassis, priority: 20 - i })),
    }),
    ...(dice.chance(filterChance) && { advertise: [dice.pick(router.prefixes)] }),
    ...(dice.chance(filterChance) && { learn: [dice.pick(remotePrefixes)] }),
  };
  return { kind: "attach", input, run: (session, options) => attachRouter(session, input, options) };
}

function drawNewPort(dice: Dice, target: Target): Change {
  const { link, name } = target;
  const port = {
    networks: link.networks,
    ...(dice.chance(0.5) && { gateway_chassis: toPriorities(target) }),
  };
  if (dice.chance(0.75)) return toApply(buildManifest(target, port));
  const onNewSwitch = buildManifest({ ...target, link: { ...link, transit: name } }, port);
  return toApply({ ...onNewSwitch, transit_switches: { [name]: {} } });
}

function drawPortEdit(dice: Dice, target: Target, remotePrefixes: readonly string[]): Change {
  const { router, link } = target;
  const edit = dice.pick<AttachmentManifest>([
    { gateway_chassis: toPriorities(target) },
    { gateway_chassis: toPriorities(target) },
    { networks: link.networks.map((network) => network.replace(/\d+\//, "29/")) },
    { mac: "02:00:00:aa:00:01" },
    { options: { "ic-route-filter-adv": dice.pick(router.prefixes) } },
    { options: { "ic-route-filter-learn": dice.pick(remotePrefixes) } },
  ]);
  return toApply(buildManifest(target, { networks: link.networks, ...edit }));
}

function toPriorities({ gateways }: Target): Record<string, number> {
  return Object.fromEntries(gateways.map((chassis, i) => [chassis, 20 - i]));
}

function buildManifest({ router, link, name }: Target, port: AttachmentManifest): Manifest {
  const routers = { [router.name]: { transit_switches: { [link.transit]: port } } };
  return { version: 1, name, zones: { [router.zone]: { routers } } };
}

function toApply(manifest: Manifest, flags: ApplyManifestOptions = {}): Change {
  return {
    kind: "apply",
    input: { manifest, ...flags },
    run: (session, options) => applyManifest(session, manifest, { ...options, ...flags }),
  };
}
