/** The manifest format. Keep it in sync with `json-schema/interconnection.json`. */

import type { Assertion } from "#core/model/transit/assertions";
import { DEFAULT_MANIFEST_NAME } from "#core/schema/keys/index";

/** The objects of a manifest, by name. Null declares an object without settings. */
export type ManifestSection<T> = Readonly<Record<string, T | null>>;

/** The value of a map key. A list is joined with commas, and null means that the key must not be set. */
export type KeyValue = string | number | boolean | readonly (string | number)[] | null;

/** The keys that a manifest declares in a map column, such as `options`. */
export type KeyValues = Readonly<Record<string, KeyValue>>;

/** The names under which a manifest has `KeyValues`. */
export const MAP_COLUMNS: readonly string[] = ["options", "other_config", "external_ids"];

/** A transit switch and the ports that IC-NB declares on it. */
export interface TransitSwitchManifest {
  /** Lets other manifests attach to it. Default: false. */
  readonly shared?: boolean;
  /** Replaces the assertions that this manifest has stored on the switch. Default: none. */
  readonly assertions?: readonly Assertion[];
  readonly other_config?: KeyValues;
  readonly external_ids?: KeyValues;
  readonly ports?: ManifestSection<{
    readonly type?: string;
    readonly peer?: string;
    readonly chassis?: string;
    readonly addresses?: readonly string[];
    readonly other_config?: KeyValues;
    readonly external_ids?: KeyValues;
  }>;
}

/** A transit router and its ports. */
export interface TransitRouterManifest {
  /** Lets other manifests attach to it. Default: false. */
  readonly shared?: boolean;
  readonly other_config?: KeyValues;
  readonly external_ids?: KeyValues;
  readonly ports?: ManifestSection<{
    readonly mac?: string;
    readonly chassis?: string;
    readonly networks?: readonly string[];
    readonly other_config?: KeyValues;
  }>;
}

/** Priority by chassis name. The chassis with the highest priority is active. */
export type ChassisPriorities = Readonly<Record<string, number>>;

/** A router's port on a transit switch. */
export interface AttachmentManifest {
  readonly router_port?: string;
  readonly switch_port?: string;
  readonly networks?: readonly string[];
  readonly mac?: string;
  readonly gateway_chassis?: ChassisPriorities;
  /** The name of an HA chassis group. */
  readonly ha_chassis_group?: string;
  readonly options?: KeyValues;
}

/** A zone's route options, HA chassis groups and attached routers. */
export interface ZoneManifest {
  readonly options?: KeyValues;
  readonly ha_chassis_groups?: ManifestSection<ChassisPriorities>;
  readonly routers?: ManifestSection<{
    readonly options?: KeyValues;
    /**
     * The router's attachments, by transit switch name. The value is an array if the router has several ports
     * on that switch.
     */
    readonly transit_switches?: ManifestSection<AttachmentManifest | readonly AttachmentManifest[]>;
  }>;
}

/** A waiver that a manifest lists. */
export interface WaiverManifest {
  /** The complete identity of a refusal; see `Problem.waiver`. */
  readonly identity: string;
  /** Why the change is acceptable. The plan and the databases' logs show it. */
  readonly reason: string;
  /** The last day of the waiver in UTC, as YYYY-MM-DD. It must be at most 30 days ahead. */
  readonly until: string;
}

/** The desired state of a deployment. See json-schema/interconnection.json. */
export interface Manifest {
  readonly version: 1;
  /** Identifies the manifest as the owner of rows and keys. */
  readonly name?: string;
  /** The previous `name`, whose objects, keys and assertions move to this manifest. Default: none. */
  readonly renamed_from?: string;
  /** The manifests of other repositories, which are not reported as missing. A final `*` matches any text. Default: none. */
  readonly ignore_owners?: readonly string[];
  /** Accepts refusals of a change to this manifest's objects. Default: none. */
  readonly allow?: readonly WaiverManifest[] | null;
  readonly options?: KeyValues;
  readonly transit_switches?: ManifestSection<TransitSwitchManifest>;
  readonly transit_routers?: ManifestSection<TransitRouterManifest>;
  readonly zones?: ManifestSection<ZoneManifest>;
}

/** Returns the name that identifies a manifest as the owner of rows and keys. */
export function getManifestName({ name = DEFAULT_MANIFEST_NAME }: Manifest): string {
  return name;
}

/** Checks whether `ignore_owners` of any of the manifests matches an owner. */
export function isIgnoredOwner(manifests: readonly Manifest[], owner: string): boolean {
  return manifests.some(({ ignore_owners = [] }) =>
    ignore_owners.some((pattern) =>
      pattern.endsWith("*") ? owner.startsWith(pattern.slice(0, -1)) : owner === pattern,
    ),
  );
}

/** Lists the transit switches to which a manifest attaches routers. */
export function listAttachedSwitches({ zones = {} }: Manifest): string[] {
  return Object.values(zones)
    .flatMap((zone) => Object.values(zone?.routers ?? {}))
    .flatMap((router) => Object.keys(router?.transit_switches ?? {}));
}

/** Checks whether a manifest lists a transit switch, a transit router or a router's port. */
export function listsObjects(manifest: Manifest): boolean {
  const transits = Object.keys({ ...manifest.transit_switches, ...manifest.transit_routers });
  return transits.length > 0 || listAttachedSwitches(manifest).length > 0;
}
