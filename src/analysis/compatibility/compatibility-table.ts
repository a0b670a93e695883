/**
 * The incompatible pairs of releases. `doctor`, the validation of changes and the upgrade plan evaluate the same
 * table. The versions that have each behavior are in `core/model/releases/release-table.ts`.
 */

import type { ZoneView } from "#core/model/index";
import { joinKey, listAttachedRouters, nbGlobalRef, switchRef } from "#core/model/index";
import {
  detectNorthdRelease,
  detectSchemaRelease,
  findNextChange,
  hasBehavior,
  inferNorthdVersion,
  versionHasBehavior,
} from "#core/model/releases/releases";
import { findPolicySkip } from "#core/model/routing/policies";
import { isLoadBalancerOrigin } from "#core/model/tables/southbound-enumerations";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";
import type { Route } from "#core/schema/ic-sb";
import { LEARN_LB_OPTION, VXLAN_MODE_KEY } from "#core/schema/keys/index";
import {
  countLocalDatapaths,
  evaluateOffers,
  isNearVxlanKeyLimit,
  MAX_VXLAN_DATAPATH_KEYS,
} from "#core/sync/reconcilers/index";
import { formatCountedNoun } from "#core/util/counted-noun";
import { formatNameList } from "#core/util/summarize-names";
import { lacksRouterId } from "#deployment/state/controller-release";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";
import { removeSwitchKeyFix } from "../fixes/automatic-fixes.ts";
import { convertSchemaFixes, setOptionFix, showRowFix, uniqueNameOrUuid } from "../fixes/fixes.ts";
import { describePolicyFix, listSkippedPolicies } from "../routing/skipped-policies.ts";
import type { CompatibilityContext, CompatibilityRule, Incompatibility } from "./incompatibility.ts";
import type { ZoneRelease } from "./release-mix.ts";
import { listLearnedSources } from "./release-mix.ts";

const RUN_OWN_CONTROLLER = "run the controller of ovn-ic-tools";

function describeZone({ name }: ZoneState, { description }: ZoneRelease): string {
  return `zone ${name} (${description})`;
}

const checkRouterIds: CompatibilityRule = (zone, release, { deployment, mix }) => {
  const skips = release.has("skips-routes-without-router-id");
  if (skips === false || release.has("router-id-in-routes") === null) return null;
  const sources = [...deployment.zones.values()].flatMap((source) => {
    const older = mix.zones.get(source.name);
    if (source === zone || older?.has("router-id-in-routes") !== false) return [];
    const offers = listAcceptedOffers(deployment, zone, source).filter(
      ({ route }) => skips || lacksRouterId(route),
    );
    return offers.length === 0 ? [] : { name: source.name, text: describeZone(source, older), offers };
  });
  if (sources.length === 0) return null;
  const offers = sources.flatMap((source) => source.offers);
  const harm = offers.some(({ route }) => lacksRouterId(route)) ? "confirmed" : "expected";
  const fixed = skips && release.version && findNextChange(release.version, "skips-routes-without-router-id");
  return {
    harm: skips ? harm : "possible",
    text:
      `${describeZone(zone, release)} ${skips ? "ignores" : "may ignore"} the routes of ` +
      `${formatNameList(sources.map(({ text }) => text))}, because releases before 23.09 do not set external_ids:lr-id`,
    hint:
      `${RUN_OWN_CONTROLLER} in ${formatNameList(sources.map(({ name }) => name))}, ` +
      `or use ${fixed ? `OVN ${fixed}` : "a fixed OVN release"} in ${zone.name}`,
    uses: offers.map(({ route, router }) => joinKey(router, route.transit_switch, route.nexthop)),
  };
};

/**
 * Lists the routes of `source` that pass the learning rules of the routers in a zone. The rules of a zone that was
 * not read are unknown, so all routes on its transit switches count.
 */
function listAcceptedOffers({ ic }: DeploymentState, zone: ZoneState, source: ZoneState) {
  const { row } = zone;
  const { portByZone, routeByZone } = ic.icSbIndexes;
  const switches = new Set(portByZone.find(row?._uuid).map((port) => port.transit_switch));
  const listRouters = (route: Route): string[] => {
    if (!isLoaded(zone)) return [""];
    const { view } = zone;
    return listAttachedRouters(view, route.transit_switch).filter((uuid) => {
      const router = view.nb.Logical_Router.get(uuid);
      const offers = router === undefined ? [] : evaluateOffers(view, router, route);
      return offers.some(({ evaluations }) => evaluations.every(({ rejection }) => rejection === null));
    });
  };
  return routeByZone
    .find(source.row?._uuid)
    .filter((route) => switches.has(route.transit_switch))
    .flatMap((route) => listRouters(route).map((router) => ({ route, router })));
}

const checkIcSbSchema: CompatibilityRule = (zone, release, { deployment, mix, listWrites }) => {
  const { schemas } = deployment.ic;
  if (!release.has("requires-nb-ic-uuid") || schemas.has("icSb", "Port_Binding", "nb_ic_uuid")) return null;
  if (mix.icVersion !== null && versionHasBehavior(mix.icVersion, "requires-nb-ic-uuid")) return null;
  const rejectsAll = release.has("writes-nb-ic-uuid-in-every-transaction");
  // The controller of any zone can create a datapath.
  const rejected = (listWrites?.(zone, "icSb") ?? []).filter(({ table, action }) =>
    rejectsAll ? table !== "Datapath_Binding" : table === "Port_Binding" && action === "insert",
  );
  // The acknowledgment of nb_ic_cfg is rejected like any other write.
  const { controller } = zone.liveness;
  const isUnresponsive = controller.state === "not-working" && controller.cause === "unresponsive";
  const effect = rejectsAll
    ? "cannot publish routes, ports or gateway failovers"
    : "cannot add a transit port, and publishes no routes or gateway failovers after it has tried to";
  return {
    harm: rejected.length > 0 || (rejectsAll && isUnresponsive) ? "confirmed" : "expected",
    text: `${describeZone(zone, release)} ${effect}, because ${describeIcSchema(deployment)} has no column nb_ic_uuid`,
    hint: `convert the IC databases to the schemas of OVN 26.03 or later ("Convert the schemas" in docs/upgrades.md), or ${RUN_OWN_CONTROLLER} in ${zone.name}`,
    fix: convertSchemaFixes(null, [deployment.dumps.icNb, deployment.dumps.icSb]),
    uses: rejected.map(({ table, name }) => joinKey(table, name)),
  };
};

function describeIcSchema({ ic }: DeploymentState): string {
  return `IC-SB schema ${ic.schemas.version("icSb")} (OVN ${detectSchemaRelease(ic, "icSb") ?? "before 24.03"})`;
}

const checkTransitRouters: CompatibilityRule = (zone, release, { deployment: { ic } }) => {
  if (!release.has("deletes-transit-router-datapaths") || zone.row === undefined) return null;
  const routers = [...ic.icNb.Transit_Router];
  const isDeleted = routers.some(({ _uuid }) => !ic.icSbIndexes.datapathByTransitRouter.has(_uuid));
  if (routers.length === 0) return null;
  const names = routers.map(({ name }) => name).sort();
  return {
    harm: isDeleted ? "confirmed" : "expected",
    text:
      `${describeZone(zone, release)} deletes the IC-SB datapath of each transit router ` +
      `(${formatNameList(names)}), because transit routers require OVN 26.03 in every zone`,
    hint: `${RUN_OWN_CONTROLLER} or OVN 26.03 or later in ${zone.name}, or use a transit switch`,
    uses: [...names, ...[...ic.icNb.Transit_Router_Port].map(({ name }) => name)],
  };
};

/** ovn-northd reports its own version, so the loss is certain. */
const checkRemoteRouterPorts: CompatibilityRule = ({ name, row }, { version }, { deployment: { ic } }) => {
  if (row === undefined || version === null || versionHasBehavior(version, "remote-router-ports"))
    return null;
  const { portByName, gatewayByName } = ic.icSbIndexes;
  // An older ovn-ic does not register the port, so its chassis shows the zone.
  const ports = [...ic.icNb.Transit_Router_Port]
    .filter(({ name }) => !isPortInEveryZone(ic, name))
    .filter(
      (port) =>
        (portByName.get(port.name) ?? gatewayByName.get(port.chassis))?.availability_zone === row._uuid,
    )
    .map((port) => port.name)
    .sort();
  if (ports.length === 0) return null;
  return {
    harm: "confirmed",
    text:
      `zone ${name} (ovn-northd ${version}) loses all traffic to other zones through its transit router ports ` +
      `(${formatNameList(ports)}), because they require ovn-northd 25.03 with either controller`,
    hint: `upgrade ${name} to OVN 25.03 or later, or use a transit switch`,
    uses: ports,
  };
};

const checkLoadBalancerRoutes: CompatibilityRule = (zone, release) => {
  if (!isLoaded(zone)) return null;
  const { name, view } = zone;
  const { installed = release } = release;
  const option = LEARN_LB_OPTION.name;
  if (installed.has("load-balancer-routes") !== false || LEARN_LB_OPTION.get(view)) return null;
  const { size } = new Set(listLearnedSources(view).filter(({ origin }) => isLoadBalancerOrigin(origin)));
  if (size === 0) return null;
  return {
    harm: release.has("load-balancer-routes") ? "expected" : "possible",
    text:
      `${describeZone(zone, installed)} has learned ${formatCountedNoun(size, "load balancer route")} without ${option}, ` +
      "but OVN 25.09 or later and ovn-ic-tools delete such routes",
    hint: `set ${option} before the controller is upgraded or replaced`,
    fix: [setOptionFix({ name, view }, nbGlobalRef(view), option, "true")],
  };
};

const checkSequenceNumbers: CompatibilityRule = (zone, release, { deployment, mix: { icVersion } }) => {
  const hasNumbers =
    deployment.ic.schemas.has("icNb", "IC_NB_Global", "nb_ic_cfg") ||
    (icVersion !== null && versionHasBehavior(icVersion, "sequence-numbers"));
  if (!hasNumbers || release.has("sequence-numbers") !== false) return null;
  return {
    harm: "none",
    text:
      `${describeZone(zone, release)} does not acknowledge nb_ic_cfg, which was added in OVN 24.03, ` +
      "so ovn-ic-nbctl --wait=sb times out",
    hint: `omit --wait=sb, or ${RUN_OWN_CONTROLLER} or OVN 24.03 or later in ${zone.name}`,
  };
};

/** Lists the switches that have `VXLAN_MODE_KEY` although VXLAN mode is off, and the commands that remove the key. */
export function findUnneededVxlanKeys(zone: string, { nb, vxlanMode }: ZoneView) {
  const switches = nb.Logical_Switch;
  const marked = vxlanMode ? [] : [...switches].filter((row) => VXLAN_MODE_KEY.has(row));
  return {
    rows: marked.map(switchRef),
    fix: marked.map((row) =>
      removeSwitchKeyFix(zone, row._uuid, VXLAN_MODE_KEY.name, uniqueNameOrUuid(row, switches)),
    ),
  };
}

/** Describes the effect of `VXLAN_MODE_KEY` after an upgrade. Returns null if the zone is small or already upgraded. */
export function describeFutureKeyLimit(zone: string, view: ZoneView): { text: string; hint: string } | null {
  const behavior = "vxlan-key-limits-datapaths";
  if (hasBehavior(view, behavior) || findNextChange(inferNorthdVersion(view), behavior) === undefined)
    return null;
  const used = countLocalDatapaths(view);
  if (!isNearVxlanKeyLimit(view)) return null;
  return {
    text:
      `zone ${zone} (ovn-northd ${detectNorthdRelease(view).release}) has ${used} switches and routers, but ovn-northd 25.03 ` +
      `to 26.09 allows only ${MAX_VXLAN_DATAPATH_KEYS} if a switch has other_config:${VXLAN_MODE_KEY.name}`,
    hint: "remove the key before ovn-northd is upgraded",
  };
}

/** Reports a planned upgrade that applies the limit. `datapath-keys-limited` covers the installed release. */
const checkVxlanModeKey: CompatibilityRule = (zone, { version }) => {
  if (!isLoaded(zone) || version === null || !versionHasBehavior(version, "vxlan-key-limits-datapaths"))
    return null;
  const { name, view } = zone;
  const limit = describeFutureKeyLimit(name, view);
  if (limit === null) return null;
  const { fix } = findUnneededVxlanKeys(name, view);
  const harm = countLocalDatapaths(view) > MAX_VXLAN_DATAPATH_KEYS ? "expected" : "possible";
  return fix.length === 0 ? null : { ...limit, harm, fix };
};

/** Reports a new transit switch, or an upgrade, after which OVN's controller limits a zone that is already too large. */
const checkNewVxlanModeKey: CompatibilityRule = (zone, release, { listWrites }) => {
  if (!isLoaded(zone)) return null;
  const { view } = zone;
  if (view.vxlanMode || release.runsOwnController || !release.has("vxlan-mode")) return null;
  if (release.version !== null && !versionHasBehavior(release.version, "vxlan-key-limits-datapaths"))
    return null;
  const used = countLocalDatapaths(view);
  if (used <= MAX_VXLAN_DATAPATH_KEYS) return null;
  const addsSwitch = listWrites?.(zone, "nb").some(
    ({ table, action }) => table === "Logical_Switch" && action === "insert",
  );
  if (!addsSwitch && release.installed === undefined) return null;
  return {
    harm: "possible",
    text:
      `${describeZone(zone, release)} sets other_config:${VXLAN_MODE_KEY.name} on each new transit switch, which limits ` +
      `the zone to ${MAX_VXLAN_DATAPATH_KEYS} switches and routers, but it has ${used}`,
    hint: `remove the key from each new transit switch (IC0801), or ${RUN_OWN_CONTROLLER} in ${zone.name}`,
  };
};

/** Reports the policies that a planned upgrade disables. `policy-skipped` covers the installed release. */
const checkSkippedPolicies: CompatibilityRule = (zone, { version, installed }) => {
  if (!isLoaded(zone) || version === null || installed === undefined) return null;
  const { name, view } = zone;
  const lost = [...view.nb.Logical_Router].flatMap((router) =>
    listSkippedPolicies(view, router, version)
      .filter(({ rule }) => findPolicySkip(view, router, rule) === null)
      .map((skipped) => ({ ...skipped, router })),
  );
  const [first] = lost;
  if (first === undefined) return null;
  const { rule, skip, router } = first;
  const more =
    lost.length > 1 ? `, and ${formatCountedNoun(lost.length - 1, "more policy", "more policies")}` : "";
  return {
    harm: "expected",
    text: `ovn-northd ${version} in zone ${name} skips policy ${rule.priority} of router ${router.name} (${rule.match}, ${rule.action}), because ${skip.text}${more}`,
    hint: `${describePolicyFix(rule, skip)} before ovn-northd is upgraded (see IC0663)`,
    fix: lost.map((skipped) => showRowFix(name, skipped.rule.row)),
  };
};

const COMPATIBILITY_TABLE: Readonly<Record<string, CompatibilityRule>> = {
  "router-id": checkRouterIds,
  "ic-sb-schema": checkIcSbSchema,
  "transit-routers": checkTransitRouters,
  "remote-router-ports": checkRemoteRouterPorts,
  "load-balancer-routes": checkLoadBalancerRoutes,
  "sequence-numbers": checkSequenceNumbers,
  "skipped-policies": checkSkippedPolicies,
  "vxlan-mode-key": checkVxlanModeKey,
  "new-vxlan-mode-key": checkNewVxlanModeKey,
};

/** Evaluates the compatibility table for each zone of the mix. */
export function findIncompatibilities(context: CompatibilityContext): Incompatibility[] {
  return [...context.deployment.zones.values()].flatMap((zone) => {
    const release = context.mix.zones.get(zone.name);
    if (release === undefined) return [];
    return Object.entries(COMPATIBILITY_TABLE).flatMap(([name, check]) => {
      const conflict = check(zone, release, context);
      return conflict === null ? [] : { name, zone: zone.name, fix: [], uses: [], ...conflict };
    });
  });
}

/** Checks whether an incompatibility loses traffic or changes, provided that the inferred releases are right. */
export function isHarmful({ harm }: Incompatibility): boolean {
  return harm === "confirmed" || harm === "expected";
}

/** Returns the incompatibilities that are new, have become harmful, or have a new use. */
export function subtractIncompatibilities(
  after: readonly Incompatibility[],
  before: readonly Incompatibility[],
): Incompatibility[] {
  return after.filter((incompatibility) => {
    const known = before.find(
      ({ name, zone }) => name === incompatibility.name && zone === incompatibility.zone,
    );
    if (known === undefined || (isHarmful(incompatibility) && !isHarmful(known))) return true;
    const uses = new Set(known.uses);
    return incompatibility.uses.some((use) => !uses.has(use));
  });
}
