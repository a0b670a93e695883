/** Which tunnel addresses another zone's gateway may have here, and how many gateways a zone. */
import type { Reason, RowChange, Subject, View } from "../model/index.ts";
import { addressKey, bothRows, fact, isTrue, touched, zoneFilter, zoneOption } from "../model/index.ts";
import { prefixListMatches } from "../net/filters.ts";
import type { Address } from "../net/prefix.ts";
import { isUnicast, parseAddress, unmapped } from "../net/prefix.ts";
import type { Plan } from "../planning/index.ts";
import type { Gateway, Encap as IcEncap } from "../schema/ic-sb.ts";
import type { Chassis } from "../schema/sb.ts";
import type { Drop } from "./drops.ts";
import { warnOfInvalid } from "./drops.ts";
import { Quota } from "./quotas.ts";

export const ENCAP_FILTER = "ic-encap-filter";

export const GATEWAY_QUOTA = new Quota<Gateway>({
  what: "gateways",
  option: "ic-max-gateways",
  countOf: (view, zone) => view.icSbIndexes.gatewayByZone.count(zone),
  rowsOf: (view, zone) => view.icSbIndexes.gatewayByZone.find(zone),
  knownBy: ["name"],
  isHere: (view, { name }) => {
    const chassis = view.sbIndexes.chassisByName.get(name);
    return chassis !== undefined && isRemote(chassis);
  },
});

/**
 * Whether a chassis stands for another zone's gateway. One that is a gateway here is not, whatever else it is
 * said to be.
 */
export function isRemote({ other_config: config }: Pick<Chassis, "other_config">): boolean {
  return isTrue(config.get("is-remote")) && !isTrue(config.get("is-interconn"));
}

/** Checks a tunnel address of another zone's gateway. Returns null if it is allowed. */
export function dropByTunnelAddress(view: View, plan: Plan, encap: TunnelEnd, subject: Subject): Drop | null {
  const address = parseAddress(encap.ip);
  const refuse = (reason: Reason, what: string, decidedBy?: Subject) => {
    const text = `Gateway ${subject.name} of another zone: tunnel address ${encap.ip} (${encap.type}) ${what}, it is left out`;
    const note = { reason, text, subject, ...(decidedBy === undefined ? {} : { decidedBy }) };
    plan.refuse(note);
    return note;
  };
  if (address === null || !isUnicast(address)) return refuse("encap-ip-invalid", "can be no host's");
  const owner = ownTunnelEnds(view).get(addressKey(encap.ip));
  if (owner !== undefined)
    return refuse("encap-ip-taken", `is that of this zone's chassis ${owner.name}`, {
      database: "sb",
      table: "Chassis",
      uuid: owner._uuid,
      name: owner.name,
    });
  const rival = inPlainWords(view, encap);
  if (rival !== undefined)
    return refuse("encap-ip-taken", `is that of gateway ${rival.gateway_name}, written in another way`, {
      database: "icSb",
      table: "Encap",
      uuid: rival._uuid,
      name: rival.ip,
    });
  if (isInFilter(view, plan, address)) return null;
  return refuse(
    "encap-filter",
    `is not in NB_Global.options:${ENCAP_FILTER}`,
    zoneOption(view, ENCAP_FILTER),
  );
}

/**
 * Who has a tunnel address as everybody writes it, if this one is written otherwise. The server keeps two
 * gateways from having one address only if both write it alike; here one could take the other's place.
 */
function inPlainWords(view: View, { type, ip }: TunnelEnd): IcEncap | undefined {
  const key = addressKey(ip);
  return key === ip ? undefined : writtenAs(view, { type, ip: key })[0];
}

type TunnelEnd = Pick<IcEncap, "type" | "ip">;

/** Who has a tunnel address of the global database, written exactly so. */
function writtenAs(view: View, { type, ip }: TunnelEnd): IcEncap[] {
  return [...view.icSbIndexes.encapByAddress.find(addressKey(ip))].filter(
    (encap) => encap.type === type && encap.ip === ip,
  );
}

function isInFilter(view: View, plan: Plan, address: Address): boolean {
  const filter = zoneFilter(view, ENCAP_FILTER);
  warnOfInvalid(plan, filter);
  if (!filter.list.exists) return true;
  const plain = unmapped(address);
  return prefixListMatches(filter.list, { ...plain, length: plain.family === 4 ? 32 : 128 });
}

/** The tunnel addresses of this zone's chassis, whatever their type, in canonical text. */
const ownTunnelEnds = fact((view: View): ReadonlyMap<string, Chassis> => {
  const owners = new Map<string, Chassis>();
  for (const chassis of view.sb.Chassis) {
    if (isRemote(chassis)) continue;
    for (const uuid of chassis.encaps) {
      const encap = view.sb.Encap.get(uuid);
      if (encap !== undefined) owners.set(addressKey(encap.ip), chassis);
    }
  }
  return owners;
});

/** The gateways of the global database that have one of these tunnel addresses. */
export function gatewaysAt(view: View, encaps: readonly Pick<IcEncap, "ip">[]): string[] {
  return encaps.flatMap(({ ip }) =>
    view.icSbIndexes.encapByAddress
      .find(addressKey(ip))
      .flatMap((encap) => view.icSbIndexes.gatewayByEncap.find(encap._uuid).map(({ name }) => name)),
  );
}

/** The gateways about which a chassis decides by its tunnel addresses. */
export function gatewaysAtChassis(view: View, change: RowChange<Chassis>): string[] {
  if (!touched(change, "encaps") && !touched(change, "other_config")) return [];
  const uuids = bothRows(change).flatMap((row) => [...row.encaps]);
  return gatewaysAt(
    view,
    uuids.flatMap((uuid) => view.sb.Encap.get(uuid) ?? []),
  );
}

/**
 * Whether a chassis may be made known with a tunnel address: no two gateways have the same one in the global
 * database, and the server refuses all of a gateway if another zone's has one of its addresses.
 */
export function isTunnelEndFree(view: View, plan: Plan, { type, ip }: TunnelEnd, chassis: Chassis): boolean {
  const holder = writtenAs(view, { type, ip })
    .flatMap((encap) => view.icSbIndexes.gatewayByEncap.find(encap._uuid))
    .find((gateway) => !view.isOurs(gateway));
  if (holder === undefined) return true;
  plan.refuse({
    reason: "encap-ip-taken",
    text: `Chassis ${chassis.name}: another zone's gateway ${holder.name} has its tunnel address ${ip} (${type}), it is not made known`,
    subject: { database: "icSb", table: "Gateway", uuid: holder._uuid, name: holder.name },
    decidedBy: { database: "sb", table: "Chassis", uuid: chassis._uuid, name: chassis.name },
  });
  return false;
}

/** The chassis that have one of these tunnel addresses. */
export function chassisAt(view: View, encaps: readonly Pick<IcEncap, "ip">[]): string[] {
  return encaps.flatMap(({ ip }) =>
    view.sbIndexes.encapByAddress
      .find(addressKey(ip))
      .flatMap((encap) => view.sbIndexes.chassisByEncap.find(encap._uuid).map(({ name }) => name)),
  );
}

/** The chassis about which a gateway decides by its tunnel addresses. */
export function chassisAtGateway(view: View, change: RowChange<Gateway>): string[] {
  if (!touched(change, "encaps") && !touched(change, "availability_zone")) return [];
  const uuids = bothRows(change).flatMap((row) => [...row.encaps]);
  return chassisAt(
    view,
    uuids.flatMap((uuid) => view.icSb.Encap.get(uuid) ?? []),
  );
}
