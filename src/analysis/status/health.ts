/** The types of a status report, and the order of its states. */

import type { DatabaseLiveness } from "#core/connection/database-liveness";
import type { Fix } from "#core/util/problem";
import type { DrainedGateway } from "#deployment/gateways/gateway-drains";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { UnavailableDatabase } from "#deployment/state/deployment-state";
import type { Degradation, Occurrences, PeerContact, StatusStage } from "../doctor/index.ts";
import type { LossCounts, PathCounts } from "../paths/summary.ts";
import type { AssertionCounts } from "../reachability/index.ts";
import type { ZoneMode } from "./stages.ts";
import type { ZoneVersions } from "./versions.ts";

/**
 * - `failed`: traffic that is configured to flow is lost, or changes cannot propagate.
 * - `unknown`: no failure was found, but some checks could not run, or no path of a routing domain can be evaluated.
 * - `degraded`: see `Degradation`.
 * - `healthy`: none of these. `doctor` may still report warnings and notes.
 * - `peer`: the zone is not configured, or only such zones use the tenant, and IC-SB shows no fault.
 */
export type HealthState = "healthy" | "degraded" | "failed" | "unknown" | "peer";

/**
 * All states, from worst to best. A zone whose state is unknown may have failed, so `unknown` is worse than
 * `degraded`.
 */
export const HEALTH_STATES: readonly HealthState[] = ["failed", "unknown", "degraded", "healthy", "peer"];

/** `HEALTH_STATES` with `affected`, worst first. */
export const SHOWN_STATES = ["failed", "unknown", "degraded", "affected", "healthy", "peer"] as const;

/** A health state and the main reason for it. */
export interface Health {
  readonly state: HealthState;
  /** Set if the state is `degraded`. */
  readonly reason?: Degradation;
  /** Describes the first finding, or summarizes the configuration if there is no finding. */
  readonly text: string;
  /** The code of the `doctor` check that reported the finding. */
  readonly code?: string;
  /** The `DoctorFinding.id` of the finding. */
  readonly findingId?: string;
  /** The commands that fix the finding. */
  readonly fix?: readonly Fix[];
  /** Present if the finding combines several findings with one cause. */
  readonly occurrences?: Occurrences;
  /** The next step if a peer must act. */
  readonly contact?: PeerContact;
  /** See `DoctorFinding.suspectZones`. */
  readonly suspectZones?: readonly string[];
  /** See `DoctorFinding.since`. */
  readonly since?: string | null;
}

/** The health of one part of a zone. */
export interface StageResult extends Health {
  readonly stage: StatusStage;
}

/** The health of one zone. It equals the health of the zone's worst stage. */
export interface ZoneStatus extends Health {
  readonly zone: string;
  readonly mode: ZoneMode;
  /** Set if the zone is healthy, but a fault in another zone or in the IC databases breaks its paths. */
  readonly isAffected?: true;
  /** Set if the zone has failed or is unknown only for some tenants, as with a failed tunnel. The others keep their states. */
  readonly isConfined?: true;
  /** Set if the zone is a peer whose controller did not respond to `--probe`, and is not known to have failed. */
  readonly isSilent?: true;
  /** The value is null if the zone's databases were not read. */
  readonly drainedGateways: readonly DrainedGateway[] | null;
  readonly steps: readonly StageResult[];
  readonly versions: ZoneVersions;
  /** Whether the controller, ovn-northd and the gateways are working, regardless of muted findings. */
  readonly liveness: Omit<ZoneLiveness, "zone" | "configIndex">;
}

/** The health of a transit switch, a transit router, a tenant of a shared transit, or a detached router. */
export interface TenantStatus extends Health {
  readonly kind: "transit-switch" | "transit-router" | "route-tag" | "hub-tenant" | "router";
  /** SWITCH/TAG for a `route-tag`, HUB/OWNER or HUB/ZONE/ROUTER for a `hub-tenant`, and ZONE/ROUTER for a `router`. */
  readonly name: string;
  /** For a `route-tag` or a `hub-tenant`, the shared transit. Its own state omits the faults of single tenants. */
  readonly transit?: string;
  /** For a `route-tag`, the tag; null for the ports whose tag is unknown. */
  readonly tag?: string | null;
  /**
   * `tenant` means that the fault is in a tenant's own rows, and does not count against a zone. `zone` means that
   * the state follows from that of a zone or of the IC databases, as it always does in a deployment with one
   * tenant. The value is null if the state is `healthy`.
   */
  readonly cause: "tenant" | "zone" | null;
}

/** The findings that belong to no zone, and a summary of the IC databases. */
export interface IcStatus extends Health {
  readonly transitSwitches: number;
  readonly transitRouters: number;
  readonly routes: number;
  /** The sequence number that zones must acknowledge, or null if the schemas have no sequence number. */
  readonly nbIcCfg: number | null;
  /** The effect on traffic, as a sentence. Set if an IC database is unreachable or not working. */
  readonly impact?: string;
  /** The quorum and the members of each database. */
  readonly databases: Readonly<Record<"icNb" | "icSb", DatabaseLiveness>>;
}

/** The health of each part of a deployment. */
export interface DeploymentStatus {
  readonly zones: readonly ZoneStatus[];
  readonly ic: IcStatus;
  /** All transit switches and transit routers. A switch is followed by its tenants, unless private transits name them. */
  readonly transits: readonly TenantStatus[];
  /** The routers that have a fault of their own, and no connection to the transit switch that the fault concerns. */
  readonly detachedRouters: readonly TenantStatus[];
  /**
   * The number of paths in all zones with each verdict; null if the paths could not be evaluated. A path that a
   * finding reports as closed or removed counts as broken.
   */
  readonly paths: PathCounts | null;
  /** Set if `paths` includes a path between two routers of one zone. */
  readonly hasLocalPaths?: true;
  /** How many of the broken paths only wait for the next run of `sync` from cron. Absent if none does. */
  readonly waitingPaths?: number;
  /**
   * Set if a path of the selection is broken, which gives `status` and `doctor` exit status 2. Unless its finding is an
   * error, a path does not count if it was removed, only waits for cron, or is within a zone. A muted path never counts.
   */
  readonly hasFailingPaths?: true;
  /** The paths that deliver less than in the baseline. Absent without a baseline; null if no path could be evaluated. */
  readonly losses?: LossCounts | null;
  /** Absent if there are no assertions. */
  readonly assertions?: AssertionCounts;
  /**
   * The tunnels between the active gateways of the selected zones and other zones. The state is `unknown` without a
   * current record of `gateway ping --watch`.
   */
  readonly tunnels?: readonly {
    readonly gateways: readonly [string, string];
    readonly state: "up" | "down" | "unknown";
    /** Set if a missing reply was ignored, because the configuration drops the probes. */
    readonly dropsProbes?: true;
  }[];
  /** The databases that could not be read. */
  readonly unavailable: readonly UnavailableDatabase[];
}

/** The result of `computeStatus`. */
export interface StatusReport extends DeploymentStatus {
  /**
   * The worst state of the zones, the tenants and the IC databases. It is `affected` if they are healthy, but a zone
   * that is not selected breaks their paths.
   */
  readonly state: HealthState | "affected";
}

/** @internal Lists the transit datapaths, tenants of shared transits and detached routers that have a fault of their own, worst first. */
export function listTenantFaults({ transits, detachedRouters }: DeploymentStatus): TenantStatus[] {
  const own = [...transits, ...detachedRouters].filter(({ cause }) => cause === "tenant");
  return HEALTH_STATES.flatMap((state) => own.filter((fault) => fault.state === state));
}

/** @internal Returns the worst state of the zones, the tenants' own faults and the IC databases. */
export function getWorstState(status: DeploymentStatus): HealthState {
  const states = [status.ic, ...status.zones, ...listTenantFaults(status)].map(({ state }) => state);
  if (status.zones.length === 0) states.push("unknown");
  return HEALTH_STATES.find((candidate) => states.includes(candidate)) ?? "unknown";
}

/** @internal Lists the IC databases that could not be read. */
export function listUnavailableIc({
  unavailable,
}: Pick<DeploymentStatus, "unavailable">): UnavailableDatabase[] {
  return unavailable.filter(({ zone }) => zone === null);
}

/**
 * @internal Checks whether the state of a zone or of the IC databases makes that of their tenants `unknown`. The
 * findings of a failed component do not name every domain that it affects.
 */
export function isDoubtful({ state, isConfined }: Pick<ZoneStatus, "state" | "isConfined">): boolean {
  return !isConfined && (state === "failed" || state === "unknown");
}

/** Returns the state that the web UI and the metrics show for a zone, as in the table of `status`. */
export function getShownState({
  state,
  isAffected,
}: Pick<ZoneStatus, "state" | "isAffected">): HealthState | "affected" {
  return state === "healthy" && isAffected ? "affected" : state;
}
