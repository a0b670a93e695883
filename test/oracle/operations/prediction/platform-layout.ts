/** Moves a layout of the sandbox onto the chassis of the packet oracle, and varies its uplink. */
import type { PlatformName, ZoneLayout } from "#sandbox/layouts/index";
import { PLATFORM_LAYOUTS } from "#sandbox/layouts/index";
import { UPLINK_PORT } from "#test/harness/packets/dummy-chassis";
import type { PacketHost } from "#test/harness/packets/packet-oracle";
import type { Dice } from "../../analysis/assertions/tenants.ts";
import { INTERNET_ADDRESSES, ZONES } from "../../analysis/assertions/tenants.ts";
import { inZone } from "../../analysis/public-setups/setup.ts";
import type { Layout, LayoutRouter, ZoneGateways } from "./layout.ts";
import {
  addLoadBalancer,
  assignGateways,
  listChassis,
  pickTransitGateways,
  pickUplinkChassis,
  SERVICE_PORT,
} from "./layout.ts";

/** Matches the commands that assign the platform's own chassis to a router port. */
const GATEWAY_COMMAND = /HA_Chassis|ha_chassis_group|lrp-set-gateway-chassis/;

/** The platforms use fixed names, so a deployment can hold only one layout of each. */
export function generatePlatformLayout(dice: Dice, kind: PlatformName, gateways: ZoneGateways): Layout {
  const platform = PLATFORM_LAYOUTS[kind];
  const spareSwitch = `${kind}-spare`;
  const zones = ZONES.map((zone, i) => {
    const variation = {
      sharedUplink: dice.chance(0.3),
      offLinkSnat: dice.chance(0.2),
      floatingIp: dice.chance(0.6),
      pinnedRouter: kind === "neutron" && dice.chance(0.15),
    };
    return {
      zone,
      n: i + 1,
      isPinned: variation.pinnedRouter,
      layout: platform.describeZone(zone, i + 1, variation),
    };
  });
  const commands: string[] = [];
  const routers = zones.map(({ zone, n, isPinned, layout }): LayoutRouter => {
    const { router, vm, attachment, uplink } = layout;
    const isAttached = dice.chance(0.6);
    const remotePrefixes = zones.flatMap((other) => (other.zone === zone ? [] : other.layout.subnets));
    const { gateways: uplinkGateways, hostChassis } = pickUplinkChassis(dice, zone);
    const place = { name: `${kind}-${zone}-outside`, zone, chassis: hostChassis };
    const { outside, vips, commands: uplinkCommands } = generateUplink(dice, place, layout);
    const ownCommands = [...layout.nbCommands, ...(isAttached ? attachment.nbCommands : [])];
    const gatewayPorts = new Map<string, string[]>();
    if (uplink.neighbor) gatewayPorts.set(uplink.neighbor.routerPort, uplinkGateways);
    if (isAttached) gatewayPorts.set(attachment.routerPort, pickTransitGateways(dice, gateways[zone] ?? []));
    commands.push(
      ...inZone(zone, [
        ...ownCommands.filter((command) => !GATEWAY_COMMAND.test(command)),
        ...(isPinned
          ? [`set Logical_Router ${router} options:chassis=${zone}-gw1`]
          : [...gatewayPorts].flatMap(([port, chassis]) => assignGateways(dice, port, chassis))),
        ...remotePrefixes.flatMap((prefix) => platform.followLearnedRoute?.(prefix, "added") ?? []),
        ...(kind === "neutron"
          ? [
              `acl-add pg_default to-lport 1002 'outport == @pg_default && tcp.dst == ${SERVICE_PORT}' allow-related`,
            ]
          : []),
        ...uplinkCommands,
      ]),
    );
    return {
      zone,
      name: router,
      prefixes: layout.subnets,
      links: [
        { transit: platform.transitSwitch, networks: attachment.networks, isAttached },
        { transit: spareSwitch, networks: [`169.254.200.${n}/24`], isAttached: false },
      ],
      vms: [{ ...vm, zone, chassis: dice.pick(listChassis(zone)), gatewayMac: vm.routerMac }],
      outside,
      floatingIps: uplink.floatingIp === null ? [] : [uplink.floatingIp],
      vips,
    };
  });
  const attached = zones.filter((_, i) => routers[i]?.links[0]?.isAttached);
  return {
    kind,
    routerNames: routers.map(({ name }) => name),
    routers,
    icCommands: [
      ...platform.icNbCommands,
      ...attached.flatMap(({ layout }) => layout.attachment.icNbCommands),
      `ts-add ${spareSwitch}`,
    ],
    commands,
  };
}

/** Puts a host on the uplink. A tunnelled uplink has the port of that host instead of its localnet port. */
function generateUplink(
  dice: Dice,
  place: Pick<PacketHost, "name" | "zone" | "chassis">,
  { router, vm, uplink, nbCommands }: ZoneLayout,
) {
  const { neighbor } = uplink;
  const { zone, chassis } = place;
  const host = { ...place, gatewayMac: uplink.routerMac, network: "uplink" };
  if (neighbor === null) {
    const node: PacketHost = {
      ...host,
      name: uplink.name,
      chassis: chassis ?? `${zone}-gw1`,
      mac: uplink.mac,
      addresses: [INTERNET_ADDRESSES[4]],
    };
    return { outside: node, vips: [], commands: [] };
  }
  const outside: PacketHost = {
    ...host,
    // All platforms share the physical network, so each needs its own MAC.
    mac: `${uplink.routerMac.slice(0, -2)}99`,
    addresses: [INTERNET_ADDRESSES[4], neighbor.address],
  };
  const vips = dice.chance(0.4) ? [neighbor.address.replace(/\d+$/, `7${zone.at(-1)}`)] : [];
  const backend = {
    address: vm.addresses[0] ?? "",
    switch:
      nbCommands
        .find((command) => command.startsWith("lsp-add ") && command.endsWith(` ${vm.name}`))
        ?.split(" ")[1] ?? "",
  };
  const setPort = `set Logical_Switch_Port ${uplink.name}`;
  const portCommands =
    chassis !== null
      ? [
          `${setPort} 'type=""' options={} 'addresses="${outside.mac} ${neighbor.address}"' name=${outside.name}`,
        ]
      : [
          `${setPort} options:network_name=${UPLINK_PORT}`,
          `static-mac-binding-add ${neighbor.routerPort} ${neighbor.address} ${outside.mac}`,
        ];
  return {
    outside,
    vips,
    commands: [...portCommands, ...vips.flatMap((vip) => addLoadBalancer(dice, router, vip, backend))],
  };
}
