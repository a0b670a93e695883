/** Decides from the rows alone, without the analysis, whether a lost flow is a lost path. */
import type { ZoneView } from "#core/model/index";
import type { Prefix } from "#core/net/prefix";
import { parseAddress, parsePrefix, prefixContains } from "#core/net/prefix";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getOriginalName } from "./judge.ts";
import type { FlowEnd, WorkingFlow } from "./mutation-testbed.ts";

/** Checks whether the zone at either end of a flow is drained, or no longer has the network, NAT address or VIP. */
export function hasRemovedEnd(before: DeploymentState, after: DeploymentState, flow: WorkingFlow): boolean {
  return [flow.client, flow.server].some((end) =>
    isRemoved(findView(before, end), findView(after, end), end),
  );
}

function findView({ loadedZones }: DeploymentState, { zone }: FlowEnd): ZoneView {
  const found = [...loadedZones.values()].find(({ name }) => getOriginalName(name) === zone);
  if (found === undefined) throw new Error(`cannot judge a flow: zone ${zone} was not read`);
  return found.view;
}

function isRemoved(before: ZoneView, after: ZoneView, { addresses }: FlowEnd): boolean {
  if (after.nb.NB_Global.first()?.options.get("ovn-ic-drained") === "true") return true;
  return addresses.some((address) => {
    const [old, current] = [listDeclarations(before, address), listDeclarations(after, address)];
    const kind = old.findIndex((isDeclared) => isDeclared);
    return kind >= 0 && !current[kind];
  });
}

/**
 * Returns whether a zone has an address as a NAT address or VIP, on a connected network, and behind a route. The first
 * of these that applies defines the network of the address.
 */
function listDeclarations({ nb, sb }: ZoneView, text: string): boolean[] {
  const address = parseAddress(text);
  const contains = (prefix: Prefix | null) =>
    address !== null && prefix !== null && prefix.length > 0 && prefixContains(prefix, address);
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
  return [services, networks, routes].map((prefixes) => prefixes.some((one) => contains(parsePrefix(one))));
}

function omitPort(vip: string): string {
  return vip.replace(/^(?:\[(.+)\]|([\d.]+)):\d+$/, "$1$2");
}
