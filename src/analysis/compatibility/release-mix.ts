/** The releases that the parts of a deployment run, either now or at some point of an upgrade. */

import type { ZoneView } from "#core/model/index";
import { getLearnedRouteSource } from "#core/model/index";
import { CONTROLLER_BEHAVIORS } from "#core/model/releases/release-table";
import type { ControllerBehavior } from "#core/model/releases/releases";
import { getNorthdVersion, versionHasBehavior } from "#core/model/releases/releases";
import type { Route } from "#core/schema/ic-sb";
import { ROUTE_ROUTER_KEY } from "#core/schema/keys/index";
import { describeController, detectController, lacksRouterId } from "#deployment/state/controller-release";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

/** The programs of one zone. */
export interface ZoneRelease {
  /** The controller as a noun phrase, such as `OVN's ovn-ic 25.03.0`. */
  readonly description: string;
  /** The OVN version of the zone, such as `25.03.0`; null if it is unknown. */
  readonly version: string | null;
  readonly runsOwnController: boolean;
  /** Checks whether the controller has a behavior. Returns null if the databases do not show that. */
  readonly has: (behavior: ControllerBehavior) => boolean | null;
  /** The release that the zone runs now. Set only if this release is the result of a planned upgrade. */
  readonly installed?: ZoneRelease;
}

/** The releases of all zones and of the IC databases. */
export interface ReleaseMix {
  readonly zones: ReadonlyMap<string, ZoneRelease>;
  /** The version to whose schemas the IC databases are converted; null if they keep their schemas. */
  readonly icVersion: string | null;
}

/**
 * The versions that are assumed for a controller whose IC-SB rows show only a range of releases. Routes
 * without a router ID mean a release before 23.09, and ports with `nb_ic_uuid` mean 26.03 or later.
 */
const VERSION_WITHOUT_ROUTER_ID = "23.06.0";
const VERSION_WITH_NB_IC_UUID = "26.03.0";

/** Detects the releases that a deployment runs. For a zone that was not read, the evidence is its rows in IC-SB. */
export function detectReleaseMix(deployment: DeploymentState): ReleaseMix {
  const zones = new Map(
    [...deployment.zones].map(([name, zone]) => [name, detectZoneRelease(deployment, zone)]),
  );
  return { zones, icVersion: null };
}

/** Returns the release of a zone after an upgrade of OVN. The zone keeps its kind of controller. */
export function upgradeZoneRelease(installed: ZoneRelease, version: string): ZoneRelease {
  return { ...(installed.runsOwnController ? installed : createOvnRelease(version)), version, installed };
}

function createOvnRelease(version: string): ZoneRelease {
  return {
    description: describeController({ kind: "ovn", release: version }),
    version,
    runsOwnController: false,
    has: (behavior) => versionHasBehavior(version, behavior),
  };
}

function detectZoneRelease({ ic }: DeploymentState, zone: ZoneState): ZoneRelease {
  const { row, liveness } = zone;
  const controller = isLoaded(zone) ? detectController(zone) : null;
  if ((controller?.kind ?? liveness.activeController) === "ovn-ic-tools")
    return {
      description: "ovn-ic-tools",
      version: isLoaded(zone) ? getNorthdVersion(zone.view) : null,
      runsOwnController: true,
      has: (behavior) => behavior in CONTROLLER_BEHAVIORS,
    };
  const routes = ic.icSbIndexes.routeByZone.find(row?._uuid);
  if (isLoaded(zone) && controller?.release != null)
    return refineOvnRelease(zone.view, controller.release, routes);
  const inferFrom = (version: string, description: string) => ({
    ...createOvnRelease(version),
    description,
    version: null,
  });
  if (routes.some(lacksRouterId)) return inferFrom(VERSION_WITHOUT_ROUTER_ID, "OVN's ovn-ic before 23.09");
  if (ic.icSbIndexes.portByZone.find(row?._uuid).some((port) => port.nb_ic_uuid != null))
    return inferFrom(VERSION_WITH_NB_IC_UUID, "ovn-ic 26.03 or later");
  const hasRouterIds = routes.some((route) => ROUTE_ROUTER_KEY.has(route));
  return {
    description: hasRouterIds ? "ovn-ic 23.09 or later" : "release unknown",
    version: null,
    runsOwnController: false,
    has: (behavior) => (behavior === "router-id-in-routes" && hasRouterIds ? true : null),
  };
}

/**
 * Corrects the release that is inferred from ovn-northd with the rows that the controller wrote. A distribution can
 * backport a fix, and the controller can be upgraded before ovn-northd.
 */
function refineOvnRelease(view: ZoneView, version: string, advertised: readonly Route[]): ZoneRelease {
  const inferred = createOvnRelease(version);
  const mayBeNewer =
    !inferred.has("router-id-in-routes") && advertised.length > 0 && !advertised.some(lacksRouterId);
  const expected = mayBeNewer ? null : inferred.has("skips-routes-without-router-id");
  const skipsRoutes = expected === false || listLearnedSources(view).some(lacksRouterId) ? false : expected;
  return {
    ...inferred,
    has: (behavior) => {
      if (behavior === "router-id-in-routes" && mayBeNewer) return true;
      return behavior === "skips-routes-without-router-id" ? skipsRoutes : inferred.has(behavior);
    },
  };
}

/** Lists the IC-SB routes that the routers of a zone have learned. */
export function listLearnedSources({ nb, icSb }: ZoneView): Route[] {
  return [...nb.Logical_Router_Static_Route].flatMap(
    (row) => icSb.Route.get(getLearnedRouteSource(row)) ?? [],
  );
}
