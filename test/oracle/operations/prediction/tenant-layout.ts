/** Turns random tenants into a layout, and gives them uplinks, NAT rules and load balancers. */
import { hostAddress, networkPrefix, transitAddress, UPLINK_NETWORK } from "#test/harness/packets/topology";
import type { Dice, Tenant } from "../../analysis/assertions/tenants.ts";
import {
  appendLength,
  DEFAULT_PREFIXES,
  generateLayout,
  getBlockPrefix,
  getFamily,
  INTERNET_ADDRESSES,
} from "../../analysis/assertions/tenants.ts";
import {
  createVm,
  getPortNames,
  inZone,
  linkCommands,
  uplinkCommands,
  vmCommands,
} from "../../analysis/public-setups/setup.ts";
import type { Layout, LayoutRouter, ZoneGateways } from "./layout.ts";
import { addLoadBalancer, assignGateways, pickTransitGateways, pickUplinkChassis } from "./layout.ts";

/** The numbers of the transit switches of each layout. */
const TRANSIT_NUMBERS = [1, 2];
/** The number of the network of NAT addresses that lie outside the uplink's subnet. */
const OFF_LINK_NETWORK = 99;

/** @param id a number from 1 to 1,000 that is unique in the deployment */
export function generateTenantLayout(dice: Dice, id: number, gateways: ZoneGateways): Layout {
  const { name, families, tenants: all } = generateLayout(dice, id);
  const tenants = all.slice(0, dice.pick([2, 3, 3]));
  const commands: string[] = [];
  const routers = tenants.map((tenant): LayoutRouter => {
    const { n, zone, router, transitLinks } = tenant;
    const isDetached = dice.chance(0.3);
    commands.push(...tenant.commands.filter((command) => !command.includes(`${name}-ts`)));
    const links = TRANSIT_NUMBERS.map((k) => {
      const transit = `${name}-ts${k}`;
      const networks = families.map((family) => appendLength(transitAddress(family, n, k)));
      const isAttached = !isDetached && transitLinks.some((link) => link.switch === transit);
      const link = { zone, router, switch: transit, networks };
      if (isAttached) commands.push(...linkCommands(link));
      if (isAttached && !tenant.isGatewayRouter) {
        const chassis = pickTransitGateways(dice, gateways[zone] ?? []);
        commands.push(...inZone(zone, assignGateways(dice, getPortNames(link).routerPort, chassis)));
      }
      return { transit, networks, isAttached };
    });
    const uplink = dice.chance(0.6) ? generateUplink(dice, tenant) : null;
    commands.push(...(uplink?.commands ?? []));
    const { outside = null, floatingIps = [], vips = [] } = uplink ?? {};
    return {
      zone,
      name: router,
      prefixes: tenant.networks,
      links,
      vms: tenant.vms,
      outside,
      floatingIps,
      vips,
    };
  });
  return {
    kind: "tenants",
    routerNames: tenants.flatMap(({ router }) => [router, `${router}-inner`]),
    routers,
    icCommands: TRANSIT_NUMBERS.map((k) => `ts-add ${name}-ts${k}`),
    commands,
  };
}

function generateUplink(dice: Dice, tenant: Tenant) {
  const { zone, router, block, firstVm } = tenant;
  const [vmAddress = ""] = firstVm.addresses;
  const family = getFamily(vmAddress);
  const onLink = (host: number) => hostAddress(family, block, UPLINK_NETWORK, host);
  const link = { zone, router, switch: `${router}-ext`, networks: [appendLength(onLink(1))] };
  const { routerPort } = getPortNames(link);
  const { gateways, hostChassis } = pickUplinkChassis(dice, zone);
  const isTunnelled = hostChassis !== null;
  const neighbor = createVm(`${router}-outside`, link, 1, onLink(10));
  const internet = INTERNET_ADDRESSES[family];
  const hasDefaultRoute = !firstVm.addresses.includes(internet);

  const natNetwork = dice.chance(0.15) ? OFF_LINK_NETWORK : UPLINK_NETWORK;
  const pickAddresses = (chance: number, host: number) =>
    dice.chance(chance) ? [hostAddress(family, block, natNetwork, host)] : [];
  const [snatIps, floatingIps, vips] = [
    pickAddresses(0.8, 1),
    pickAddresses(0.6, 20),
    pickAddresses(0.4, 30),
  ];
  const hasGatewayPort = !tenant.isGatewayRouter && dice.chance(0.3);
  // `lr-nat-add --gateway-port` rejects a port that the same transaction creates.
  const addNat = (type: string, external: string, logical: string) => [
    `--id=@${router}-${type}-port get Logical_Router_Port ${routerPort}`,
    `--id=@${router}-${type} create NAT type=${type} 'external_ip="${external}"' 'logical_ip="${logical}"'` +
      (hasGatewayPort ? ` gateway_port=@${router}-${type}-port` : ""),
    `add Logical_Router ${router} nat @${router}-${type}`,
  ];
  const translated = dice.pick([
    networkPrefix(family, block, 1),
    getBlockPrefix(family, tenant),
    DEFAULT_PREFIXES[family],
  ]);
  const backend = { address: vmAddress, switch: firstVm.switch };
  return {
    outside: {
      ...neighbor,
      chassis: hostChassis,
      addresses: [...(hasDefaultRoute ? [internet] : []), onLink(10)],
    },
    floatingIps,
    vips,
    commands: [
      ...(isTunnelled ? [...linkCommands(link), ...vmCommands(neighbor)] : uplinkCommands(link)),
      ...inZone(zone, [
        ...(isTunnelled ? [] : [`static-mac-binding-add ${routerPort} ${onLink(10)} ${neighbor.mac}`]),
        ...(tenant.isGatewayRouter ? [] : assignGateways(dice, routerPort, gateways)),
        ...(hasDefaultRoute ? [`lr-route-add ${router} ${DEFAULT_PREFIXES[family]} ${onLink(10)}`] : []),
        ...snatIps.flatMap((address) => addNat("snat", address, translated)),
        ...floatingIps.flatMap((address) => addNat("dnat_and_snat", address, vmAddress)),
        ...vips.flatMap((vip) => addLoadBalancer(dice, router, vip, backend)),
      ]),
    ],
  };
}
