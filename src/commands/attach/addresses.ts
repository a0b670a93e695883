import type { AddressPool, AttachmentPorts } from "#core/admin/index";
import { PreconditionError } from "#core/admin/index";
import { formatPrefix, parsePrefix, prefixesOverlap } from "#core/net/prefix";
import { shellQuote } from "#core/util/printable";
import type { AttachmentContext } from "../shared/admin/attachment.ts";
import { getReservationOwner } from "../shared/admin/attachment.ts";
import type { AttachOptions } from "./options.ts";

/**
 * Returns the addresses that are reserved for the router on the transit switch. If there are none, returns
 * the next free addresses.
 *
 * @throws PreconditionError if a network has no free address
 */
export function chooseAddresses(context: AttachmentContext, ts: string, pool: AddressPool): string[] {
  const reserved = pool.reservedBy(getReservationOwner(context));
  if (reserved.length > 0) return reserved;
  if (pool.networks.length === 0) return [findUnusedNetworkAddress(context)];
  return pool.nextFreeAddresses().map((address, i) => {
    const network = pool.networks[i];
    if (address === null && network !== undefined)
      throw new PreconditionError(`no free address in ${formatPrefix(network)} on ${ts}`);
    return address ?? "";
  });
}

/**
 * Returns the first address of a /24 network that no logical router or transit router uses. The search starts
 * at 169.254.100.0/24, which is the network used in OVN's tutorial.
 */
export function findUnusedNetworkAddress({ nb, icNb }: AttachmentContext): string {
  const ports = [...nb.table("Logical_Router_Port"), ...icNb.table("Transit_Router_Port")];
  const taken = ports.flatMap(({ networks }) => networks.flatMap((network) => parsePrefix(network) ?? []));
  for (let third = 100; third < 255; third++) {
    const network = parsePrefix(`169.254.${third}.1/24`);
    if (network !== null && !taken.some((used) => prefixesOverlap(used, network)))
      return formatPrefix(network);
  }
  throw new PreconditionError("cannot find an unused network; use --address");
}

/**
 * Rejects `attach` options that are invalid even though the database schemas would accept them.
 * @throws PreconditionError if an option is invalid
 */
export function validateAttachOptions(
  context: AttachmentContext,
  ts: string,
  ports: AttachmentPorts | null,
  pool: AddressPool,
  { address, gateway, routerPort, switchPort }: AttachOptions,
): void {
  const { zone, router, nb, sb } = context;
  const names = [
    [routerPort, ports?.router.name],
    [switchPort, ports?.switch.name],
  ];
  for (const [wanted, name] of names)
    if (wanted !== undefined && name !== undefined && wanted !== name)
      throw new PreconditionError(
        `the router is already attached with port ${name}\nhint: ${shellQuote(["ovn-icctl", "detach", `${zone}/${router}`, ts])}`,
      );
  for (const { chassis } of gateway ?? [])
    if (sb !== null && sb.table("Chassis").index(["name"]).get(chassis) === undefined)
      throw new PreconditionError(`chassis ${chassis} not found in zone ${zone}\nhint: ovn-sbctl show`);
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
      throw new PreconditionError(`${text} overlaps the network of port ${other.name} on ${router}`);
    const owner = pool.findOwner(text);
    if (owner !== null && owner !== ports?.switch.name && owner !== getReservationOwner(context))
      throw new PreconditionError(
        `${text} is already allocated to ${owner}\nhint: ${shellQuote(["ovn-icctl", "ipam", "list", ts])}`,
      );
  }
}
