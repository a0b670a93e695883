/**
 * The differences between manifests and databases that `apply` does not change. Only the operator can decide whether
 * the manifest or the database is right.
 */

import type { Transaction } from "ovsdb-client-ts";
import type { Schemas } from "#core/model/index";
import type { Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ZoneRequest } from "./apply-zone.ts";
import type { Claim } from "./claims.ts";
import type { ManifestLocation } from "./location.ts";

/** A difference between the manifests and the databases that `apply` reports, but does not change. */
export interface Drift extends Problem {
  /**
   * - `unlisted-port`: no manifest lists a port on a private transit switch or transit router
   * - `unlisted-option`: the manifest does not list an `ic-*` option of its port
   * - `disabled-port`: the router port or the switch port is disabled
   * - `lost-gateway`: the port lacks a gateway that `apply` had chosen
   *
   * With `reportOtherOwners`, `unlisted-port` also covers the transit ports of a listed router, and these are added:
   * - `missing-manifest`: a manifest owns objects or keys, but is neither applied nor in `ignore_owners`
   * - `missing-router`: a router that the manifest had attached no longer exists
   * - `unlisted-router-option`: no manifest lists or owns an `ic-*` option of a listed router
   * - `violated-assertion`, in a dry run: an assertion is violated, and the change does not repair it
   * - `unknown-assertion`, in a dry run: an assertion is unknown or invalid, and the change does not repair it
   * - `unreadable-zone`: a configured zone cannot be read, so its differences are unknown
   */
  readonly kind:
    | "unlisted-port"
    | "unlisted-option"
    | "disabled-port"
    | "lost-gateway"
    | "missing-manifest"
    | "missing-router"
    | "unlisted-router-option"
    | "violated-assertion"
    | "unknown-assertion"
    | "unreadable-zone";
  /** The manifest that owns the switch or the port, or that lists the router or the assertion. Empty for a zone. */
  readonly manifest: string;
  /** The name of the port. Empty unless the difference concerns a port. */
  readonly port: string;
  /** The name of the router, for `missing-router` and `unlisted-router-option`. */
  readonly router?: string;
}

/** The manifests of a change, as they relate to the existing rows. */
export interface DriftContext {
  readonly deployment: DeploymentState;
  readonly requests: readonly ZoneRequest[];
  /** The zones to check; undefined for all. */
  readonly zones: readonly string[] | undefined;
  /** All existing objects that the manifests list. */
  readonly claims: readonly Claim[];
  /** The claims of the objects that belong to their manifest after the change. */
  readonly owned: readonly Claim[];
  /** IC-NB with the changes of the manifests. */
  readonly planned: Transaction<Schemas["icNb"]>;
  /** Whether the manifests are a whole directory. Otherwise, a manifest that was not passed can list any object. */
  readonly isComplete: boolean;
  /** See `ApplyManifestOptions.locate`. */
  readonly locate: ((...location: ManifestLocation) => string) | undefined;
}

/** Names an entry of a manifest in a hint: by its file and line if they are known, or else by its manifest. */
export function describeEntry({ locate }: Pick<DriftContext, "locate">, location: ManifestLocation): string {
  return locate?.(...location) ?? `manifest "${location[0]}"`;
}
