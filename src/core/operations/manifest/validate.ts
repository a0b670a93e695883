// Finds errors in a manifest. This module covers only the errors that `doctor` cannot detect in the simulated
// result.

import type { FleetState } from "#core/deployment/state/fleet-state";
import { findTransitSwitchOfRouterPort } from "#core/deployment/transit-ports";
import type { ZoneView } from "#core/model/index";
import { isDrained, listRouterPorts } from "#core/model/index";
import { parsePrefix } from "#core/net/prefix";
import { formatCountedNoun } from "#core/util/counted-noun";
import { requireKnownNames } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import type { ChangeSession } from "../pipeline/index.ts";
import { listObsoleteIcObjects } from "./apply-ic.ts";
import type { ZoneRequest } from "./apply-zone.ts";
import { listDesiredAttachments, listObsoleteZoneObjects } from "./apply-zone.ts";
import type { KeyValues, Manifest, ZoneManifest } from "./manifest.ts";
import { ADVERTISE_OPTION, isOwnedOption } from "./ownership.ts";

/** The options of IC_NB_Global, from ovn-ic-nb(5). */
const IC_GLOBAL_OPTIONS = ["vxlan_mode", "ic_probe_interval"];

/** The transit port options that are not route options. `doctor` does not check them. */
const PORT_OPTIONS = ["route_table", "gateway_mtu"];

/**
 * @throws ProblemError if a zone's section of the manifest refers to a nonexistent router or transit switch
 */
export function requireKnownReferences(
  manifest: Manifest,
  spec: ZoneManifest,
  zone: string,
  view: ZoneView,
): void {
  const routers = [...view.nb.Logical_Router].map(({ name }) => name);
  requireKnownNames("router", Object.keys(spec.routers ?? {}), routers, zone);
  requireKnownNames(
    "transit switch",
    listDesiredAttachments(spec).map(({ transitSwitch }) => transitSwitch),
    new Set([
      ...[...view.icNb.Transit_Switch].map(({ name }) => name),
      ...Object.keys(manifest.transit_switches ?? {}),
    ]),
  );
}

/** Reports new IC-NB keys that look like misspellings, or that belong in a zone. */
export function findIcErrors(manifest: Manifest, { ic }: FleetState): Problem[] {
  const options = ic.icNb.IC_NB_Global.first()?.options;
  return [
    ...findMisspelledKeys(null, "IC_NB_Global", manifest.options, options, IC_GLOBAL_OPTIONS),
    ...listNewKeys(manifest.options, options)
      .filter((key) => key.startsWith("ic-route-"))
      .map((key) => ({
        zone: null,
        text: `option ${key} has no effect on IC_NB_Global`,
        hints: ["move it to zones.ZONE.options"],
      })),
    ...Object.entries(manifest.transit_switches ?? {}).flatMap(([name, spec]) => {
      const current = ic.icNbIndexes.transitSwitchByName.get(name)?.other_config;
      return findMisspelledKeys(null, `Transit_Switch ${name}`, spec?.other_config, current, ["subnet"]);
    }),
  ];
}

/** Reports misspelled port options and invalid addresses. */
export function findAttachmentErrors(spec: ZoneManifest, zone: string, view: ZoneView): Problem[] {
  return listDesiredAttachments(spec).flatMap(({ router, transitSwitch, spec: port }) => {
    const row = view.nb.Logical_Router.index("name").get(router);
    const ports = row === undefined ? [] : listRouterPorts(view, row);
    const attached = ports.filter(
      (candidate) => findTransitSwitchOfRouterPort(view, candidate) === transitSwitch,
    );
    const current = attached.find(({ name }) => name === (port.router_port ?? name));
    const subject = `the port of ${router} on ${transitSwitch}`;
    const invalid = (port.networks ?? []).filter(
      (network) => parsePrefix(network) === null && !current?.networks.includes(network),
    );
    return [
      ...findMisspelledKeys(zone, subject, port.options, current?.options, PORT_OPTIONS),
      ...invalid.map((network) => ({ zone, text: `${network} on ${subject} is not a valid address` })),
    ];
  });
}

function findMisspelledKeys(
  zone: string | null,
  subject: string,
  declared: KeyValues | undefined,
  current: ReadonlyMap<string, string> | undefined,
  known: readonly string[],
): Problem[] {
  return listNewKeys(declared, current).flatMap((key) => {
    const closest = findClosestMatch(key, known);
    if (closest === undefined || closest === key) return [];
    return { zone, text: `unknown key ${key} on ${subject}`, hints: [`did you mean "${closest}"?`] };
  });
}

function listNewKeys(declared: KeyValues = {}, current?: ReadonlyMap<string, string>): string[] {
  return Object.keys(declared).filter((key) => declared[key] !== null && current?.has(key) !== true);
}

/**
 * Reports route options that are set in the database but are neither listed in this manifest nor owned by any
 * manifest. The function checks the options of the zone, its routers and its transit ports.
 */
export function findUnmanagedOptions(spec: ZoneManifest, zone: string, view: ZoneView): Problem[] {
  const routers = new Map(Object.entries(spec.routers ?? {}));
  const rows = [
    ...[...view.nb.NB_Global].map((row) => ({ subject: "NB_Global", row, declared: spec.options })),
    ...[...view.nb.Logical_Router].flatMap((router) => {
      const routerSpec = routers.get(router.name);
      const switches = new Map(Object.entries(routerSpec?.transit_switches ?? {}));
      const ports = listRouterPorts(view, router).flatMap((row) => {
        const transitSwitch = findTransitSwitchOfRouterPort(view, row);
        if (transitSwitch === undefined) return [];
        const specs = [switches.get(transitSwitch)].flat();
        const declared = specs.find((port) => (port?.router_port ?? row.name) === row.name)?.options;
        return { subject: `port ${row.name}`, row, declared };
      });
      return [{ subject: `router ${router.name}`, row: router, declared: routerSpec?.options }, ...ports];
    }),
  ];
  const isSetByDrain = (key: string) => key === ADVERTISE_OPTION && isDrained(view.options);
  return rows.flatMap(({ subject, row, declared = {} }) =>
    [...row.options]
      .filter(([key]) => key.startsWith("ic-route-") && !isSetByDrain(key))
      .filter(([key]) => !Object.hasOwn(declared, key) && !isOwnedOption(row.external_ids, key))
      .map(([key, value]) => ({ zone, text: `${key}=${value} on ${subject} is not in the manifest` })),
  );
}

/** Reports that a zone's `ic-route-adv` does not take effect yet. */
export function findDrainWarnings(spec: ZoneManifest, zone: string, view: ZoneView): Problem[] {
  if (!isDrained(view.options) || spec.options?.[ADVERTISE_OPTION] === undefined) return [];
  const text = `the zone stays drained; the manifest's ${ADVERTISE_OPTION} takes effect after ovn-icctl az undrain`;
  return [{ zone, text }];
}

/**
 * Reports objects that were created by the manifest but are no longer listed in it. These objects are deleted
 * only with `--prune`.
 */
export function findObsoleteObjects(
  session: ChangeSession,
  manifest: Manifest,
  requests: readonly ZoneRequest[],
): Problem[] {
  const ic = listObsoleteIcObjects(session.icNb.replica.transaction(), manifest);
  const zones = requests.map((request) =>
    listObsoleteZoneObjects(session.openZone("nb", request.zone).replica.transaction(), request),
  );
  const ports = [ic, ...zones].flatMap((objects) => objects.ports);
  const groups = zones.flatMap(({ chassisGroups }) => chassisGroups).sort();
  const count = [ic.transit_switches, ic.transit_routers, groups, ports].flat().length;
  if (count === 0) return [];
  const subject = [
    ...summarizeNames("transit switch", ic.transit_switches, "transit switches"),
    ...summarizeNames("transit router", ic.transit_routers),
    ...summarizeNames("HA chassis group", groups),
    ...(ports.length === 0 ? [] : [formatCountedNoun(ports.length, "port")]),
  ].join(" and ");
  const [verb, pronoun] = count === 1 ? ["is", "it"] : ["are", "them"];
  return [
    {
      zone: null,
      text: `${subject} ${verb} no longer in the manifest`,
      hints: [`use --prune to delete ${pronoun}`],
    },
  ];
}
