/**
 * Determines which of the selected rows can affect a result. All tenants of a zone can share the switch of an external
 * network, and each of them selects that switch with all of its VM ports, but uses few of these ports.
 */

import type { AnyRow } from "ovsdb-client-ts";
import { hasGatewayChassis, memoizeByIdentity, networkKey } from "#core/model/index";
import { listPortAddresses } from "#core/model/workloads/switch-ports";
import { getLinkLocalMac, hostKey } from "#core/net/port-addresses";
import { formatAddress, parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import { parseVip } from "#core/net/vips";
import { ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { ExternalNetwork } from "#deployment/scope/external-network";
import type { RowCollector } from "#deployment/scope/row-collector";
import type { ScopedZone } from "#deployment/scope/scoped-zone";
import type { Dependencies } from "./evaluation-unit.ts";

/** Lists the inputs of a shard's analyses in the result of a search. Equal sets give equal findings and paths. */
export function listDependencies(collector: RowCollector, rows: readonly AnyRow[]): Dependencies {
  const dependencies: Dependencies = new Set(rows);
  for (const zone of collector.zones)
    for (const network of collector.listExternalNetworks(zone)) {
      const [ls, ports] = [network.row, network.listSelectedPorts(zone)];
      dependencies.delete(ls);
      omitUnusedVms(dependencies, zone, network, ports);
      // The search has already omitted the ports of the routers whose addresses the domains do not use.
      const used = ports.filter((port) => dependencies.has(port)).map(({ _uuid }) => _uuid);
      const settings = { ...ls, zone: zone.name, ports: used };
      dependencies.add(JSON.stringify(settings, (_, value) => (value instanceof Map ? [...value] : value)));
    }
  return dependencies;
}

/**
 * Removes the VM ports of an external network to which no other row refers, and their bindings. A path ends at the
 * switch, so it depends only on whether such VMs exist, and on the chassis that run them.
 */
function omitUnusedVms(
  dependencies: Dependencies,
  zone: ScopedZone,
  network: ExternalNetwork,
  ports: readonly LogicalSwitchPort[],
): void {
  const [{ nb }, ls] = [zone, network.row];
  const gateways = ports.flatMap((port) =>
    nb.list("Logical_Router_Port", "name", ROUTER_PORT_OPTION.get(port) ?? ""),
  );
  // The analyses visit each VM if an ACL can distinguish the VMs, if the switch is linked to another one, or if
  // a router port is not a gateway port, which makes the VMs sources of the router's traffic.
  const hasAcls = ({ _uuid }: LogicalSwitchPort) =>
    nb.list("Port_Group", "ports", _uuid).some(({ acls }) => acls.length > 0);
  if (ls.acls.length > 0 || network.linkGroups.length > 0) return;
  if (ports.some((port) => port.type === "switch" || hasAcls(port))) return;
  if (!gateways.every(hasGatewayChassis)) return;

  const vms = new Set(ports.filter(({ type, addresses }) => type === "" && !addresses.includes("unknown")));
  const others = new Set(ports.filter((port) => !vms.has(port)).map(({ name }) => name));
  // These include the bindings of deleted ports, which ovn-northd has yet to remove.
  const bindings = network.listPortBindings(zone).filter((row) => !others.has(row.logical_port));
  for (const row of [...vms, ...bindings]) dependencies.delete(row);
  if (vms.size + bindings.length === 0) return;

  const subnets = gateways.flatMap(({ networks }) => networks.map(networkKey));
  const references = [...dependencies, ...nb.listAll("Mirror")].flatMap((row) =>
    typeof row === "string" ? [] : listReferences(row),
  );
  const words = new Set(references.flatMap(({ words }) => words));
  // Every VM is within a subnet of the switch, but a route to that subnet can take the VM's traffic.
  const prefixes = references.flatMap(({ prefixes, isRoute }) =>
    prefixes.filter(({ key }) => isRoute || !subnets.includes(key)),
  );
  for (const vm of vms) {
    const keys = listPortAddresses(vm);
    const addresses = keys.flatMap((key) => parseAddress(key) ?? []);
    const isWithin = prefixes.some(({ prefix }) =>
      addresses.some((address) => prefixContains(prefix, address)),
    );
    if (!isWithin && ![vm._uuid, vm.name, ...keys].some((word) => words.has(word))) continue;
    dependencies.add(vm);
    words.add(vm.name);
  }
  // A trace looks up next hops only on a switch that has a VM.
  if (vms.size > 0) dependencies.add(`${ls._uuid} has a VM`);
  const names = new Set(Array.from(vms, ({ name }) => name));
  for (const row of bindings) {
    const { logical_port: name, chassis, up } = row;
    if (words.has(name)) dependencies.add(row);
    else if (chassis !== null && names.has(name))
      dependencies.add(`${ls._uuid} has a VM on ${chassis} ${up}`);
  }
}

/**
 * Lists the names, addresses and prefixes in all columns of a row. A list of the relevant columns would miss a
 * dependency as soon as an analysis reads another column.
 */
const listReferences = memoizeByIdentity((row: AnyRow) => {
  const texts = Object.values(row)
    .flatMap((value) => (value instanceof Map ? [...value].flat() : value))
    .filter((value) => typeof value === "string");
  const words = new Set(texts.flatMap((text) => [text, ...text.split(/[^\w.:/-]+/)]));
  const prefixes = [...words].flatMap((word) => {
    const prefix = word.includes("/") ? parsePrefix(word) : null;
    return prefix === null || prefix.length === 0 ? [] : { prefix, key: networkKey(word) };
  });
  return { words: [...words].flatMap(listSpellings), prefixes, isRoute: "ip_prefix" in row };
});

/** Returns a word with the keys of the addresses that it stands for, such as the IP address of `10.0.0.1:80`. */
function listSpellings(word: string): string[] {
  const address = parseVip(word);
  const keys = address === null ? [hostKey(word)] : [formatAddress(address), getLinkLocalMac(address)];
  return [word, ...keys.filter((key) => key !== null)];
}
