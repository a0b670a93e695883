/** Chooses the network of a transit switch that has neither a subnet nor ports, or of a link to a transit router. */
import { listDeclaredSubnets } from "#core/model/index";
import { PreconditionError } from "#core/model/tables/database-edit";
import { formatPrefix, parsePrefix } from "#core/net/prefix";
import type { TransitSwitch } from "#core/schema/ic-nb";
import { AddressPool } from "../ipam/address-pool.ts";
import type { PlanningSession } from "../pipeline/index.ts";

/** The upper 24 bits of 169.254.0.0. A candidate is identified by its third byte. */
const FIRST_NETWORK = 0xa9fe00;

/**
 * The candidates, starting at the network of OVN's tutorial. RFC 3927 reserves 0 and 255, and a router with the
 * network 169 would no longer reach a metadata service.
 */
const CANDIDATES = Array.from({ length: 254 }, (_, i) => ((i + 99) % 254) + 1).filter((byte) => byte !== 169);

/** Counts the addresses and subnets that use each /24 network of 169.254.0.0/16. */
export class LinkNetworks {
  readonly #counts = new Map<number, number>();

  /**
   * Counts the uses in the IC databases and in all readable zones. The caller must first call `readLinkNetworks`, or
   * read the same rows.
   *
   * @param switches the transit switches, as they are after the change
   */
  constructor(session: PlanningSession, switches: Iterable<TransitSwitch>) {
    // Unlike the session's state, the replicas also have the routers outside the interconnection.
    const { ic, loadedZones } = session.live.replicas.deployment();
    for (const { view } of loadedZones.values())
      for (const { networks } of view.nb.Logical_Router_Port) this.markUsed(networks);
    for (const { networks } of ic.icNb.Transit_Router_Port) this.markUsed(networks);
    for (const { addresses } of ic.icNb.Transit_Switch_Port) this.markUsed(addresses);
    for (const { address } of ic.icSb.Port_Binding) this.markUsed([address]);
    for (const ts of switches) {
      this.markUsed(listDeclaredSubnets(ts).map(formatPrefix));
      this.markUsed(new AddressPool(ts, []).allocations.map(({ address }) => address));
    }
  }

  /** Counts further uses. Each text is an address, a subnet, or a list of them with spaces. */
  markUsed(texts: readonly string[]): void {
    for (const byte of listOverlaps(texts)) this.#counts.set(byte, (this.#counts.get(byte) ?? 0) + 1);
  }

  /**
   * Returns the first address of an unused network. If all are in use, returns that of the least used one, because
   * the routers of different tenants can have the same network.
   *
   * @param own the addresses of the router's other ports, whose networks are never chosen
   * @throws PreconditionError if the router uses all networks
   */
  chooseAddress(own: readonly string[]): string {
    const excluded = new Set(listOverlaps(own));
    const getCount = (byte: number) => this.#counts.get(byte) ?? 0;
    const [byte] = CANDIDATES.filter((other) => !excluded.has(other)).sort(
      (a, b) => getCount(a) - getCount(b),
    );
    if (byte !== undefined) return `169.254.${byte}.1/24`;
    throw new PreconditionError(
      "cannot find an unused network; specify an address, or give the transit switch a subnet",
      { code: "resource-exhausted" },
    );
  }
}

/** Reads the whole interconnection and the router ports of all zones, and counts their networks. */
export async function readLinkNetworks(session: PlanningSession): Promise<LinkNetworks> {
  const deployment = session.deployment();
  for (const zone of deployment.loadedZones.keys())
    session.live.addTables(deployment.getConfigIndex(zone), ["Logical_Router_Port"]);
  const { ic } = await session.refresh({ isInterconnection: true });
  return new LinkNetworks(session, ic.icNb.Transit_Switch);
}

/** Lists the candidates that overlap the networks of some addresses. */
function listOverlaps(texts: readonly string[]): number[] {
  return texts
    .flatMap((text) => text.split(" "))
    .flatMap((word) => {
      const prefix = parsePrefix(word);
      if (prefix?.family !== 4) return [];
      const size = 2 ** Math.max(0, 24 - prefix.length);
      const first = Math.floor(((prefix.words[0] ?? 0) >>> 8) / size) * size - FIRST_NETWORK;
      if (first > 255 || first + size <= 0) return [];
      return size === 1 ? first : CANDIDATES.filter((byte) => byte >= first && byte < first + size);
    });
}
