/** Decides from the rows alone, without the analysis, whether a lost flow is a lost path. */
import type { ZoneView } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { LogicalSwitchPort } from "#core/schema/nb";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getOriginalName } from "./judge.ts";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";

/** Checks whether the zone at either end of a flow is drained, or no longer has the network, NAT address or VIP. */
export function hasRemovedEnd(before: DeploymentState, after: DeploymentState, flow: WorkingFlow): boolean {
  return [flow.client, flow.server].some((end) => {
    const [old, current] = [findView(before, end), findView(after, end)];
    if (isDrained(current)) return true;
    return end.addresses.some((address) => isUndeclared(old, current, address) && !hasVm(current, address));
  });
}

/** Checks whether the zone at either end of a flow is drained, or the end's switch, NAT address or VIP was deleted. */
export function hasRetiredEnd(before: DeploymentState, after: DeploymentState, flow: WorkingFlow): boolean {
  const isRetired = (end: FlowEnd) => {
    const [old, current] = [findView(before, end), findView(after, end)];
    const deleted = [...old.nb.Logical_Switch].filter(({ _uuid }) => !current.nb.Logical_Switch.get(_uuid));
    const addresses = [...end.addresses, ...listNexthops(old, end)];
    const ports = deleted.flatMap((ls) => old.nb.Logical_Switch_Port.follow(ls.ports));
    return isDrained(current) || ports.some((port) => addresses.some((address) => isVmWith(port, address)));
  };
  const [old, current] = [findView(before, flow.server), findView(after, flow.server)];
  return (
    [flow.client, flow.server].some(isRetired) || countServices(current, flow) < countServices(old, flow)
  );
}

/** Checks whether a routing protocol has a route to either end of a flow. */
export function hasDynamicEnd(deployment: DeploymentState, flow: WorkingFlow): boolean {
  return [flow.client, flow.server].some((end) =>
    [...findView(deployment, end).sb.Learned_Route].some(({ ip_prefix }) =>
      end.addresses.some((address) => hasAddress(ip_prefix, address)),
    ),
  );
}

/** Checks whether a transit was deleted, or a zone has lost a router port with the switch port that referred to it. */
export function hasRemovedAttachment(before: DeploymentState, after: DeploymentState): boolean {
  const listTransits = ({ ic: { icNb } }: DeploymentState) =>
    [...icNb.Transit_Switch, ...icNb.Transit_Router].map(({ name }) => name);
  if (listTransits(before).some((name) => !listTransits(after).includes(name))) return true;
  return [...before.loadedZones.values()].some(({ name: zone, view }) => {
    const { nb } = findView(after, { zone });
    const names = new Set([...nb.Logical_Switch_Port, ...nb.Logical_Router_Port].map(({ name }) => name));
    return [...view.nb.Logical_Switch_Port].some(
      ({ name, type, options }) =>
        type === "router" && !names.has(name) && !names.has(options.get("router-port") ?? ""),
    );
  });
}

/** Checks whether the routers no longer have the network at either end of a flow, even if its VMs remain. */
export function hasUndeclaredEnd(
  before: DeploymentState,
  after: DeploymentState,
  flow: WorkingFlow,
): boolean {
  return [flow.client, flow.server].some((end) =>
    end.addresses.some((address) => isUndeclared(findView(before, end), findView(after, end), address)),
  );
}

/**
 * Checks whether only a static route declared the network at either end of a flow, and that route now discards its
 * traffic or leads to a transit switch. No row then shows that the zone has the network.
 */
export function hasRedirectedEnd(
  before: DeploymentState,
  after: DeploymentState,
  flow: WorkingFlow,
): boolean {
  return [flow.client, flow.server].some((end) => {
    const [old, current] = [findView(before, end), findView(after, end)];
    return end.addresses.some((address) => {
      const [services = [], networks = []] = listDeclarations(current, address);
      const isRouted = services.length === 0 && networks.length === 0;
      return isRouted && isRedirected(old, current, address);
    });
  });
}

/** Checks whether a flow goes to a VIP without backends, which ovn-kubernetes writes for a service without endpoints. */
export function hasIdleVip(after: DeploymentState, flow: WorkingFlow): boolean {
  const lists = listBackendLists(after, flow);
  return lists.length > 0 && lists.every((list) => list === "");
}

/** Checks whether a flow goes to a VIP whose backends included a VM, and now include none. */
export function hasLostLastBackend(
  before: DeploymentState,
  after: DeploymentState,
  flow: WorkingFlow,
): boolean {
  const hasVmBackend = (deployment: DeploymentState) =>
    listBackendLists(deployment, flow)
      .flatMap((list) => list.split(",").map(omitPort))
      .some((address) => [...deployment.loadedZones.values()].some(({ view }) => hasVm(view, address)));
  return hasVmBackend(before) && !hasVmBackend(after) && listBackendLists(after, flow).length > 0;
}

function listBackendLists(deployment: DeploymentState, { flow, server }: WorkingFlow): string[] {
  return [...findView(deployment, server).nb.Load_Balancer]
    .flatMap(({ vips }) => [...vips])
    .flatMap(([vip, list]) => (omitPort(vip) === flow.to ? list : []));
}

/**
 * Checks whether a route to either end of a flow had a VM as its next hop, and now has an address in the same network
 * that no VM port lists. A VM can still answer for that address, as with VRRP, so no row shows the loss.
 */
export function hasUnlistedNexthop(
  before: DeploymentState,
  after: DeploymentState,
  flow: WorkingFlow,
): boolean {
  return [flow.client, flow.server].some((end) => {
    const [old, current] = [findView(before, end), findView(after, end)];
    const vms = listNexthops(old, end).filter((nexthop) => hasVm(old, nexthop));
    const networks = [...current.nb.Logical_Router_Port]
      .flatMap((port) => port.networks)
      .filter((network) => vms.some((vm) => hasAddress(network, vm)));
    return listNexthops(current, end).some(
      (nexthop) => !hasVm(current, nexthop) && networks.some((network) => hasAddress(network, nexthop)),
    );
  });
}

function listNexthops({ nb, sb }: ZoneView, end: FlowEnd): string[] {
  return [...nb.Logical_Router_Static_Route, ...sb.Learned_Route]
    .filter(({ ip_prefix }) => end.addresses.some((address) => hasAddress(ip_prefix, address)))
    .map(({ nexthop }) => nexthop);
}

/** Counts the NAT rules and VIPs for the destination of a flow, whether or not a router has their load balancer. */
function countServices({ nb }: ZoneView, { flow }: WorkingFlow): number {
  const rules = [...nb.NAT].filter(({ type, external_ip }) => type !== "snat" && external_ip === flow.to);
  const vips = [...nb.Load_Balancer].flatMap(({ vips, protocol }) =>
    [...vips.keys()].filter(
      (vip) => vip === flow.to || (omitPort(vip) === flow.to && (protocol ?? "tcp") === flow.protocol),
    ),
  );
  return rules.length + vips.length;
}

function isDrained({ nb }: ZoneView): boolean {
  return nb.NB_Global.first()?.options.get("ovn-ic-drained") === "true";
}

function isVmWith({ type, addresses }: LogicalSwitchPort, address: string): boolean {
  return type === "" && addresses.some((entry) => entry.split(" ").includes(address));
}

function findView({ loadedZones }: DeploymentState, { zone }: Pick<FlowEnd, "zone">): ZoneView {
  const found = [...loadedZones.values()].find(({ name }) => getOriginalName(name) === zone);
  if (found === undefined) throw new Error(`cannot judge a flow: zone ${zone} was not read`);
  return found.view;
}

/** Checks whether a VM has an address, on a switch that still has a port for a router. */
function hasVm({ nb }: ZoneView, address: string): boolean {
  return [...nb.Logical_Switch]
    .map(({ ports }) => nb.Logical_Switch_Port.follow(ports))
    .filter((ports) => ports.some(({ type }) => type === "router"))
    .flat()
    .some((port) => isVmWith(port, address));
}

function isRedirected(before: ZoneView, after: ZoneView, address: string): boolean {
  const isLocal = ({ nb }: ZoneView, nexthop: string) =>
    nexthop !== "discard" &&
    ![...nb.Logical_Router_Port].some(
      ({ name, networks }) => /-ts\d$/.test(name) && networks.some((network) => hasAddress(network, nexthop)),
    );
  return [...after.nb.Logical_Router_Static_Route].some(({ _uuid, ip_prefix, nexthop }) => {
    const old = before.nb.Logical_Router_Static_Route.get(_uuid);
    return old && hasAddress(ip_prefix, address) && isLocal(before, old.nexthop) && !isLocal(after, nexthop);
  });
}

/** A default route is too vague to count. */
function hasAddress(network: string, text: string): boolean {
  const [prefix, address] = [parsePrefix(network), parseAddress(text)];
  return prefix !== null && address !== null && prefix.length > 0 && prefixContains(prefix, address);
}

function isUndeclared(before: ZoneView, after: ZoneView, address: string): boolean {
  const [old, current] = [listDeclarations(before, address), listDeclarations(after, address)];
  const kind = old.findIndex((lengths) => lengths.length > 0);
  if (kind < 0) return false;
  // A shorter prefix that was already there, such as a summary route, is another network.
  const [longest, ...shorter] = old[kind] ?? [];
  return (current[kind] ?? []).every((length) => length !== longest && shorter.includes(length));
}

/**
 * Returns the lengths, longest first, of a zone's prefixes that contain an address: as a NAT address or VIP, as a
 * connected network, and as a route. The first of these lists that is not empty defines the network of the address.
 */
function listDeclarations({ nb, sb }: ZoneView, text: string): number[][] {
  const address = parseAddress(text);
  const contains = (prefix: Prefix) =>
    address !== null && prefix.length > 0 && prefixContains(prefix, address);
  const attached = new Set(
    [...nb.Logical_Router, ...nb.Logical_Switch].flatMap(({ load_balancer, load_balancer_group }) => [
      ...load_balancer,
      ...[...load_balancer_group].flatMap((uuid) => [
        ...(nb.Load_Balancer_Group.get(uuid)?.load_balancer ?? []),
      ]),
    ]),
  );
  const services = [
    ...[...nb.NAT].filter(({ type }) => type !== "snat").map(({ external_ip }) => external_ip),
    ...[...nb.Load_Balancer]
      .filter(({ _uuid }) => attached.has(_uuid))
      .flatMap(({ vips }) => [...vips.keys()].map(omitPort)),
  ];
  const networks = [...nb.Logical_Router_Port].flatMap((port) => [...port.networks]);
  const routes = [
    ...[...nb.Logical_Router_Static_Route].filter(
      ({ external_ids }) => !external_ids.has("ic-learned-route"),
    ),
    ...sb.Learned_Route,
  ].map(({ ip_prefix }) => ip_prefix);
  return [services, networks, routes].map((prefixes) =>
    prefixes
      .flatMap((cidr) => parsePrefix(cidr) ?? [])
      .filter(contains)
      .map(({ length }) => length)
      .sort((left, right) => right - left),
  );
}

function omitPort(vip: string): string {
  return vip.replace(/^(?:\[(.+)\]|([\d.]+)):\d+$/, "$1$2");
}
