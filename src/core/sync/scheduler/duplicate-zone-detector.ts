/**
 * Detects another OVN deployment that uses this zone's name. The sign of such a deployment is an IC-SB
 * gateway that belongs to this zone's Availability_Zone row but matches no local chassis. However, deleting a
 * local chassis leaves the same kind of gateway behind. The result is therefore used only while another
 * client is reverting this controller's writes.
 */
import type { ChangeSet, OvsSchema } from "ovsdb-client-ts";
import type { DatabaseName } from "#core/model/index";
import type { Gateway } from "#core/schema/ic-sb";
import { IS_INTERCONN_KEY } from "#core/schema/keys/index";
import type { ControllerView } from "../plan/controller-view.ts";

/**
 * The maximum number of unknown gateways to cache. This number is sufficient to identify another deployment
 * that uses this zone's name.
 */
const MAX_TRACKED_GATEWAYS = 8;
/**
 * How long to cache a gateway that belongs to another deployment with the same zone name. That deployment may
 * take up to one minute (the maximum dampening delay) to recreate its gateways, so the cache lifetime must be
 * longer than one minute.
 */
const GATEWAY_TTL_MS = 180_000;

interface ForeignGateway {
  readonly ips: readonly string[];
  readonly seen: number;
}

export class DuplicateZoneDetector {
  readonly #view: ControllerView;
  /**
   * The gateways of another deployment that uses this zone's name. The map is keyed by gateway name. The
   * gateways are cached because the two deployments keep deleting each other's IC-SB rows.
   */
  readonly #gateways = new Map<string, ForeignGateway>();

  constructor(view: ControllerView) {
    this.#view = view;
  }

  /** Must be called for every batch of changes. */
  handleChanges<S extends OvsSchema>(database: DatabaseName, changes: ChangeSet<S>, now: number): void {
    if (database !== "icSb") return;
    for (const { table, uuid } of changes) {
      if (table === "Gateway")
        this.#inspectGateway(this.#view.icSb.Gateway.get(uuid as Gateway["_uuid"]), now);
    }
  }

  #inspectGateway(gateway: Gateway | undefined, now: number): void {
    const { zone, icSb } = this.#view;
    if (gateway === undefined || zone === null) return;
    if (gateway.availability_zone !== zone) {
      // The gateway now belongs to a different zone, so it no longer indicates a duplicate zone name.
      this.#gateways.delete(gateway.name);
      return;
    }
    // The gateway matches a local chassis. Keep any cached entry anyway, because the other deployment may
    // have a gateway with the same name.
    if (this.#view.isOwnGateway(gateway)) return;
    this.#gateways.delete(gateway.name);
    const ips = icSb.Encap.follow(gateway.encaps).map(({ ip }) => ip);
    this.#gateways.set(gateway.name, { ips, seen: now });
    const [oldest] = this.#gateways.keys();
    if (this.#gateways.size > MAX_TRACKED_GATEWAYS && oldest !== undefined) this.#gateways.delete(oldest);
  }

  /**
   * Returns a description of the conflict if another deployment appears to use this zone's name. Otherwise
   * returns null.
   */
  describe(now: number): string | null {
    for (const [gateway, { seen }] of this.#gateways)
      if (now - seen > GATEWAY_TTL_MS) this.#gateways.delete(gateway);
    if (this.#view.zone === null || this.#gateways.size === 0) return null;
    const name = this.#view.zoneName;
    const ownGateways: [string, string[]][] = [];
    for (const chassis of this.#view.sb.Chassis) {
      if (!IS_INTERCONN_KEY.get(chassis)) continue;
      ownGateways.push([chassis.name, this.#view.sb.Encap.follow(chassis.encaps).map(({ ip }) => ip)]);
    }
    return (
      `two deployments use the zone name ${name}: this deployment has ${describeGateways(ownGateways)}, the other has ` +
      `${describeGateways([...this.#gateways].map(([gateway, { ips }]) => [gateway, ips]))}. Their controllers delete each other's IC-SB rows, so both zones are unreachable. Check that ` +
      "each controller has the remotes of its own zone's NB and SB, then rename one zone " +
      `(ovn-nbctl set NB_Global . name=<NAME>)`
    );
  }
}

function describeGateways(gateways: Iterable<readonly [string, readonly string[]]>): string {
  const list = [...gateways]
    .slice(0, MAX_TRACKED_GATEWAYS)
    .map(([name, ips]) => `${name} (${[...new Set(ips)].join(", ")})`);
  return list.length === 0 ? "no gateway" : `gateway ${list.join(", ")}`;
}
