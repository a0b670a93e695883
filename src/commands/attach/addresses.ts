// Which addresses a router gets on a transit switch: free ones, that nobody else gets meanwhile.

import type { AddressPool, AttachmentPorts, DatabaseEdit } from "#core/admin/index";
import { ConflictError, PreconditionError } from "#core/admin/index";
import { formatReservationKey } from "#core/model/index";
import { formatPrefix, parsePrefix, prefixesOverlap } from "#core/net/prefix";
import { requireAddressPool } from "../shared/admin/address-pool.ts";
import type { Opened, Options } from "./context.ts";

/** The addresses that a router has reserved, or the next free ones. @throws Refusal */
export function chooseAddresses(context: Opened, ts: string, pool: AddressPool): string[] {
  const reserved = pool.reservedBy(getReservationOwner(context));
  if (reserved.length > 0) return reserved;
  if (pool.networks.length === 0) return [findUnusedNetworkAddress(context)];
  return pool.nextFreeAddresses().map((address, i) => {
    const network = pool.networks[i];
    if (address === null && network !== undefined)
      throw new PreconditionError(`${formatPrefix(network)} on ${ts} is full`);
    return address ?? "";
  });
}

/**
 * Where nobody has a port yet, any network will do that neither the zone's routers nor transit routers have:
 * from that of OVN's tutorial on.
 */
export function findUnusedNetworkAddress({ nb, icNb }: Opened): string {
  const ports = [...nb.table("Logical_Router_Port"), ...icNb.table("Transit_Router_Port")];
  const taken = ports.flatMap(({ networks }) => networks.flatMap((network) => parsePrefix(network) ?? []));
  for (let third = 100; third < 255; third++) {
    const network = parsePrefix(`169.254.${third}.1/24`);
    if (network !== null && !taken.some((one) => prefixesOverlap(one, network))) return formatPrefix(network);
  }
  throw new PreconditionError("it takes an address that is free: --address says which");
}

/** What a router can't have on a transit switch, though the databases would take it. @throws Refusal */
export function validateAttachOptions(
  context: Opened,
  ts: string,
  ports: AttachmentPorts | null,
  pool: AddressPool,
  { address, gateway, routerPort, switchPort }: Options,
): void {
  const { zone, router, nb, sb } = context;
  const names = [
    [routerPort, ports?.router.name],
    [switchPort, ports?.switch.name],
  ];
  for (const [wanted, name] of names)
    if (wanted !== undefined && name !== undefined && wanted !== name)
      throw new PreconditionError(
        `its port is called ${name} already: ovn-ic detach ${zone}/${router} ${ts} removes it`,
      );
  for (const { chassis } of gateway ?? [])
    if (sb !== null && sb.table("Chassis").index(["name"]).get(chassis) === undefined)
      throw new PreconditionError(`zone ${zone} has no chassis ${chassis}: ovn-sbctl show lists them`);
  const others = (nb.table("Logical_Router").index(["name"]).get(router)?.ports ?? [])
    .flatMap((uuid) => nb.table("Logical_Router_Port").get(uuid) ?? [])
    .filter(({ _uuid }) => _uuid !== ports?.router._uuid);
  for (const text of address ?? []) {
    const wanted = parsePrefix(text);
    if (wanted === null) continue;
    const other = others.find(({ networks }) =>
      networks.some((network) => {
        const prefix = parsePrefix(network);
        return prefix !== null && prefixesOverlap(prefix, wanted);
      }),
    );
    if (other !== undefined)
      throw new PreconditionError(`${router} has the network of ${text} at ${other.name} already`);
    const owner = pool.findOwner(text);
    if (owner !== null && owner !== ports?.switch.name && owner !== getReservationOwner(context))
      throw new PreconditionError(`${text} is taken by ${owner}: ovn-ic ipam list ${ts}`);
  }
}

const getReservationOwner = ({ zone, router }: Opened) => `${zone}/${router}`;

/**
 * Has a router, and nobody else, have some addresses.
 *
 * @param port its port on the switch, which may have some of them already
 */
export function buildReservationEdit(
  context: Opened,
  name: string,
  wanted: readonly string[],
  port?: string,
): DatabaseEdit<"icNb"> {
  const fill: DatabaseEdit<"icNb">["fill"] = (txn) => {
    const { ts, pool } = requireAddressPool(context, name);
    const owner = getReservationOwner(context);
    txn.verify("Transit_Switch", ts._uuid, ["external_ids"]);
    const taken = pool.allocations.find(
      (entry) => wanted.includes(entry.address) && entry.owner !== owner && entry.owner !== port,
    );
    if (taken !== undefined)
      throw new ConflictError(`${taken.address} was taken by ${taken.owner} meanwhile: run it again`);
    for (const address of pool.reservedBy(owner))
      if (!wanted.includes(address))
        txn.removeKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address));
    for (const address of wanted)
      txn.setKey("Transit_Switch", ts._uuid, "external_ids", formatReservationKey(address), owner);
  };
  return { database: "icNb", zone: null, fill };
}
