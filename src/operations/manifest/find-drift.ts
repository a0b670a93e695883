/** Finds the drift of the ports, routers and zones that manifests list. */

import {
  FIRST_GATEWAY_PRIORITY,
  listAssignedGateways,
  listConfiguredOrder,
} from "#core/model/gateways/gateways";
import type { GatewayPriority, ZoneView } from "#core/model/index";
import {
  AGGREGATE_OPTION,
  FILTER_ADVERTISE_OPTION,
  FILTER_LEARN_OPTION,
  ROUTE_TAG_OPTION,
  TAG_RULES_OPTION,
} from "#core/schema/keys/index";
import { compareNatural } from "#core/util/natural-order";
import type { Hint, Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import { isLoaded, isPeer } from "#deployment/state/deployment-state";
import { listsGateways } from "./apply-gateways.ts";
import type { DesiredAttachment } from "./apply-zone.ts";
import { locateAttachment } from "./apply-zone.ts";
import { selectChosenGateways } from "./chosen-gateways.ts";
import type { Drift, DriftContext } from "./drift.ts";
import { describeEntry } from "./drift.ts";
import type { AttachedPort } from "./existing-ports.ts";
import { findExistingPort } from "./existing-ports.ts";
import { describeMissingRouters } from "./missing-routers.ts";
import { findRouterOptions, findUnmanagedOptions, listUnlistedOptions } from "./unlisted-options.ts";
import { findUnlistedPorts } from "./unlisted-ports.ts";

/**
 * Lists the drift that the rows show, sorted by zone and port.
 *
 * @returns also the warnings about the differences for which the manifests need not be responsible
 */
export function findDrift(
  context: DriftContext,
  isDryRun: boolean,
): { readonly drift: Drift[]; readonly warnings: Problem[] } {
  const unreadable = findUnreadableZones(context);
  const drift = [
    ...(context.isComplete ? unreadable : []),
    ...describeMissingRouters(context),
    ...findUnlistedPorts(context),
    ...findRouterOptions(context),
    ...findChangedPorts(context),
  ].sort((a, b) => compareNatural(a.zone ?? "", b.zone ?? "") || compareNatural(a.port, b.port));
  const warnings = context.isComplete ? [] : unreadable.map(({ zone, text }) => ({ zone, text }));
  return { drift, warnings: [...warnings, ...(isDryRun ? findUnmanagedOptions(context) : [])] };
}

function findUnreadableZones({ deployment, zones }: DriftContext): Drift[] {
  return [...deployment.zones.values()]
    .filter((zone) => !isLoaded(zone) && !isPeer(zone) && zones?.includes(zone.name) !== false)
    .map(({ name: zone }) => ({
      kind: "unreadable-zone",
      manifest: "",
      port: "",
      zone,
      text: "cannot read the zone; settings previously applied from this manifest are left unchanged",
      hints: [
        { parts: ["repeat the check when the zone is reachable, or exclude it with ", { option: "zones" }] },
      ],
    }));
}

function findChangedPorts(context: DriftContext): Drift[] {
  const owned = new Set(context.owned.map(({ row }) => row.uuid));
  return context.requests.flatMap(({ zone, attachments, defaultGateways }) => {
    const view = context.deployment.loadedZones.get(zone)?.view;
    if (view === undefined) return [];
    return attachments.flatMap((attachment) => {
      const port = findExistingPort(view, attachment);
      if (port === undefined) return [];
      const place = () => describeEntry(context, locateAttachment(zone, attachment));
      const subject = { ...port, zone, attachment, place };
      return [
        ...(owned.has(port.switchPort._uuid)
          ? [...findPortOptions(subject), ...findDisabledPorts(subject)]
          : []),
        ...findLostGateways(subject, view, defaultGateways),
      ];
    });
  });
}

/** An existing port that a manifest lists. */
interface ListedPort extends AttachedPort {
  readonly zone: string;
  readonly attachment: DesiredAttachment;
  place(): string;
}

function findPortOptions(port: ListedPort): Drift[] {
  const { zone, attachment, routerPort, place } = port;
  const { owner: manifest, spec } = attachment;
  return listUnlistedOptions(routerPort, Object.keys(spec.options ?? {})).map(([key, value]) => ({
    kind: "unlisted-option",
    manifest,
    port: routerPort.name,
    zone,
    text: `${key}=${value} on port ${routerPort.name} is not in manifest "${manifest}"`,
    // Listing comes first, because the removal of a filter can join tenants.
    hints: [`to keep it, list it under the port's "options" in ${place()}`, suggestRemoval(port, key)],
  }));
}

/** Prefers `attach`, because it refuses a removal that joins tenants. */
function suggestRemoval(port: ListedPort, key: string): Hint {
  const settings = [
    [FILTER_LEARN_OPTION, "--learn=all"],
    [FILTER_ADVERTISE_OPTION, "--advertise=all"],
    [TAG_RULES_OPTION, "--learn-tags=all"],
    [ROUTE_TAG_OPTION, "--tag=none"],
    [AGGREGATE_OPTION, "--aggregate=none"],
  ] as const;
  const setting = settings.find(([{ name }]) => name === key)?.[1];
  if (setting !== undefined) return { text: "to remove it", argv: suggestAttach(port, setting) };
  const argv = ["ovn-nbctl", "remove", "Logical_Router_Port", port.routerPort.name, "options", key];
  return { text: "to remove it, unless it keeps tenants apart", argv };
}

function suggestAttach(
  { zone, attachment, transitSwitch, routerPort }: ListedPort,
  ...options: string[]
): string[] {
  return suggestArgv(
    "attach",
    `${zone}/${attachment.router}`,
    transitSwitch,
    "--router-port",
    routerPort.name,
    ...options,
  );
}

function findDisabledPorts({ zone, attachment, routerPort, switchPort }: ListedPort): Drift[] {
  const ports = [
    { row: routerPort, command: "lrp-set-enabled" },
    { row: switchPort, command: "lsp-set-enabled" },
  ];
  return ports
    .filter(({ row }) => row.enabled === false)
    .map(({ row: { name }, command }) => ({
      kind: "disabled-port",
      manifest: attachment.owner,
      port: name,
      zone,
      text: `port ${name} of manifest "${attachment.owner}" is disabled`,
      hints: [
        { text: "unless that is deliberate, enable it", argv: ["ovn-nbctl", command, name, "enabled"] },
      ],
    }));
}

/** @param gateways the zone's interconnection gateways */
function findLostGateways(port: ListedPort, view: ZoneView, gateways: readonly GatewayPriority[]): Drift[] {
  const { zone, attachment, routerPort, place } = port;
  const { owner: manifest, spec } = attachment;
  const current = listAssignedGateways(view, routerPort);
  // The plan itself sets the gateways that the manifest lists, and chooses again for a port without any.
  if (listsGateways(spec) || current.length === 0) return [];
  const names = listConfiguredOrder(current);
  const lost = selectChosenGateways(routerPort, gateways).filter((name) => !names.includes(name));
  if (lost.length === 0) return [];
  // The lost gateways come back as standbys, so that the repair moves no traffic.
  const options = [...names, ...lost].flatMap((name, i) => [
    "--gateway",
    `${name}:${Math.max(1, FIRST_GATEWAY_PRIORITY - i)}`,
  ]);
  const argv = suggestAttach(port, ...options);
  const [subject] = summarizeNames("gateway", lost);
  return [
    {
      kind: "lost-gateway",
      manifest,
      port: routerPort.name,
      zone,
      text: `port ${routerPort.name} has lost ${subject}, which apply had chosen for it`,
      hints: [
        { text: "to restore its redundancy", argv },
        `to keep the current gateways, list them as gateway_chassis of the port in ${place()}`,
      ],
    },
  ];
}
