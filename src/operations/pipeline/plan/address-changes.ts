/** Finds the transit ports that a change gives another address. */
import { joinKey } from "#core/model/index";
import { hostKeys } from "#core/net/port-addresses";
import { parseAddress } from "#core/net/prefix";
import { formatCountedNoun } from "#core/util/counted-noun";
import { groupByKeys } from "#core/util/group-by";
import { compareNatural } from "#core/util/natural-order";
import type { Problem } from "#core/util/problem";
import type { ResolvedTransitPort } from "#deployment/ports/resolved-ports";
import { listDeclaredPorts, listZoneTransitPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** A transit port that remains, but loses one of its addresses. */
export interface AddressChange {
  /** The port before the change. */
  readonly port: ResolvedTransitPort;
  /** `mac` if the port keeps its IP addresses. */
  readonly kind: "ip" | "mac";
}

/**
 * Lists the ports that lose an address. An added address or another prefix length invalidates no next hop.
 *
 * @param edited the state after the edits, before the controllers react
 */
export function listAddressChanges(current: DeploymentState, edited: DeploymentState): AddressChange[] {
  const after = indexPorts(edited);
  return [...indexPorts(current)].flatMap(([key, port]): AddressChange[] => {
    const other = after.get(key);
    // A deleted port stays in IC-SB until its controller has run.
    const isDeleted = (row: "declaration" | "routerPort") => port[row] !== undefined && !other?.[row];
    if (other === undefined || isDeleted("declaration") || isDeleted("routerPort")) return [];
    const [old, now] = [readAddresses(port), readAddresses(other)];
    const kind = (["ip", "mac"] as const).find((name) => isAnyLost(old[name], now[name]));
    return kind === undefined ? [] : [{ port, kind }];
  });
}

/** Warns about the interruption, which the impact of a plan omits because it describes only the final state. */
export function findAddressWarnings(current: DeploymentState, edited: DeploymentState): Problem[] {
  const changes = listAddressChanges(current, edited).filter(({ port }) => mayCarryTraffic(port));
  return [...groupByKeys(changes, ({ port }) => [port.transit])]
    .sort(([a], [b]) => compareNatural(a, b))
    .map(([transit, group]) => {
      const ports = formatCountedNoun(group.length, "port");
      const [action, news] = group.some(({ kind }) => kind === "ip")
        ? [`renumbering ${ports}`, "next hops"]
        : [`changing the MAC of ${ports}`, "addresses"];
      return {
        zone: null,
        text: `${action} interrupts the traffic on ${transit} until every zone has learned the new ${news}`,
      };
    });
}

function indexPorts(deployment: DeploymentState): Map<string, ResolvedTransitPort> {
  const ports = [
    ...[...deployment.loadedZones.values()].flatMap((zone) => listZoneTransitPorts(deployment, zone)),
    ...listDeclaredPorts(deployment),
  ];
  return new Map(ports.map((port) => [joinKey(port.transit, port.name), port]));
}

/** Reads the configured addresses, because IC-SB has the previous ones until the controller has run. */
function readAddresses({ declaration, routerPort }: ResolvedTransitPort) {
  const texts = [declaration, routerPort].flatMap((row) => {
    if (row === undefined) return [];
    return "networks" in row ? [row.mac, ...row.networks] : row.addresses;
  });
  const keys = hostKeys(texts);
  return { ip: keys.filter((key) => !isMac(key)), mac: keys.filter(isMac) };
}

function isMac(key: string): boolean {
  return parseAddress(key) === null;
}

function isAnyLost(old: readonly string[], now: readonly string[]): boolean {
  return old.some((address) => !now.includes(address));
}

/** A port of a transit router also works without a chassis. */
function mayCarryTraffic({ kind, isEnabled, active }: ResolvedTransitPort): boolean {
  return isEnabled !== false && (active !== null || kind === "Transit_Router_Port");
}
