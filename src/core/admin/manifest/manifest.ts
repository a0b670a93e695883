/** The manifest format. Keep it in sync with `json-schema/interconnection.json`. */

/**
 * The key and value that mark a row as created from a manifest. The marker is stored in external_ids if the
 * table has that column.
 */
export const MANAGED_MARKER = ["ovn-ic-apply", "true"] as const;

export function isManaged(ids: unknown): boolean {
  return ids instanceof Map && ids.get(MANAGED_MARKER[0]) === MANAGED_MARKER[1];
}

type Named<T> = Readonly<Record<string, T | null>>;
type StringMap = Readonly<Record<string, string>>;

export interface TransitSwitchManifest {
  readonly other_config?: StringMap;
  readonly external_ids?: StringMap;
  readonly ports?: Named<{
    readonly type?: string;
    readonly peer?: string;
    readonly chassis?: string;
    readonly addresses?: readonly string[];
    readonly other_config?: StringMap;
    readonly external_ids?: StringMap;
  }>;
}

export interface TransitRouterManifest {
  readonly other_config?: StringMap;
  readonly external_ids?: StringMap;
  readonly ports?: Named<{
    readonly mac?: string;
    readonly chassis?: string;
    readonly networks?: readonly string[];
    readonly other_config?: StringMap;
  }>;
}

/** Priority by chassis name. The chassis with the highest priority is active. */
type ChassisPriorities = Readonly<Record<string, number>>;

export interface AttachmentManifest {
  readonly router_port?: string;
  readonly switch_port?: string;
  readonly networks?: readonly string[];
  readonly mac?: string;
  readonly gateway_chassis?: ChassisPriorities;
  /** The name of an HA chassis group. */
  readonly ha_chassis_group?: string;
  readonly options?: StringMap;
}

export interface ZoneManifest {
  readonly options?: StringMap;
  readonly ha_chassis_groups?: Named<ChassisPriorities>;
  readonly routers?: Named<{
    readonly options?: StringMap;
    /**
     * The router's attachments, by transit switch name. The value is an array if the router has several ports
     * on that switch.
     */
    readonly transit_switches?: Named<AttachmentManifest | readonly AttachmentManifest[]>;
  }>;
}

export interface Manifest {
  readonly version: 1;
  readonly options?: StringMap;
  readonly transit_switches?: Named<TransitSwitchManifest>;
  readonly transit_routers?: Named<TransitRouterManifest>;
  readonly zones?: Named<ZoneManifest>;
}
