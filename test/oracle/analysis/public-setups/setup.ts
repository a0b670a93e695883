/** The description of a published deployment, and the commands that such descriptions share. */
import { createHash } from "node:crypto";
import type { FaultKind } from "#core/model/diagnostics/faults";
import type { Assertion } from "#core/model/transit/assertions";
import type { PacketDeployment, PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";

/** A router's connection to a switch. The router port is named `ZONE-ROUTER-SWITCH`. */
export interface RouterLink {
  readonly zone: string;
  readonly router: string;
  readonly switch: string;
  readonly networks: readonly string[];
  /** The gateway chassis, in descending order of priority. */
  readonly gateways?: readonly string[];
  /** The options of the router port. */
  readonly options?: Readonly<Record<string, string>>;
  /** Whether the switch port's `addresses` column is empty instead of `router`. */
  readonly omitsAddresses?: boolean;
}

export interface PublicSetup extends Pick<PacketDeployment, "chassisSettings" | "controller" | "hosts"> {
  readonly name: string;
  /** Builds the zones, without their transit ports. The transit switches exist, and route exchange is enabled. */
  readonly commands: readonly string[];
  /** The transactions for IC-NB, which run before `commands`. The default creates the switches of `transitLinks`. */
  readonly icSteps?: readonly (readonly string[])[];
  readonly transitLinks: readonly RouterLink[];
  /** Set if `attach` cannot make the connection. */
  readonly skipsAttach?: boolean;
  /** The options that `attach` needs in addition to the addresses and the gateways. */
  readonly attachOptions?: readonly string[];
  /** The traffic that the authors intend to work. */
  readonly flows: readonly PacketFlow[];
  /** The traffic that is not intended to work. */
  readonly isolatedFlows?: readonly PacketFlow[];
  /** The assertions about the tenants that the packets confirm. */
  readonly satisfiedAssertions: readonly Assertion[];
  /** The assertions that the packets or the published filters refute. */
  readonly violatedAssertions?: readonly Assertion[];
  /** The assertions that depend on a device outside OVN. */
  readonly unknownAssertions?: readonly Assertion[];
  /** The alarms that each zone's own view adds. Set only if a zone alone cannot show working paths to its peer. */
  readonly zoneViewAlarms?: readonly (readonly string[])[];
  /** Absent if all zones are healthy, and no path is broken or unknown. */
  readonly defects?: SetupDefects;
}

/** The defects of a published configuration. */
interface SetupDefects {
  /** The flows that confirm the defects. */
  readonly lostFlows: readonly PacketFlow[];
  /** The state of each zone in `status`. */
  readonly states: readonly string[];
  readonly causes: readonly `${"broken" | "unknown"}: ${FaultKind}`[];
  /** The limit for the number of unknown paths. The default is 0. */
  readonly maxUnknownPaths?: number;
  /** Makes the lost flows work. Needed for broken paths, which `attach` refuses to create. */
  readonly fix?: readonly string[];
}

/** Leaves `azN-gw1` as the only interconnection gateway of az1 and az2. */
export const SINGLE_GATEWAYS = {
  "az1-gw2": { "ovn-is-interconn": "false" },
  "az2-gw2": { "ovn-is-interconn": "false" },
};

function deriveMac(name: string): string {
  return `02${createHash("sha256").update(name).digest("hex").slice(0, 10).replace(/../g, ":$&")}`;
}

export function getPortNames({ zone, router, switch: ls }: RouterLink) {
  return { routerPort: `${zone}-${router}-${ls}`, switchPort: `${ls}-${zone}-${router}` };
}

/** Connects a router to a switch, and creates both if necessary. */
export function linkCommands(link: RouterLink): string[] {
  const { routerPort, switchPort } = getPortNames(link);
  return inZone(link.zone, [
    `--may-exist lr-add ${link.router}`,
    `--may-exist ls-add ${link.switch}`,
    `lrp-add ${link.router} ${routerPort} ${deriveMac(routerPort)} ${link.networks.join(" ")}`,
    `lsp-add ${link.switch} ${switchPort}`,
    `set Logical_Switch_Port ${switchPort} type=router options:router-port=${routerPort}`,
    ...(link.omitsAddresses ? [] : [`lsp-set-addresses ${switchPort} router`]),
    ...(link.gateways ?? []).map((name, i) => `lrp-set-gateway-chassis ${routerPort} ${name} ${100 - i}`),
  ]).concat(portOptionCommands(link));
}

export function portOptionCommands(link: RouterLink): string[] {
  return Object.entries(link.options ?? {}).map(
    ([key, value]) =>
      `${link.zone} set Logical_Router_Port ${getPortNames(link).routerPort} 'options:${key}="${value}"'`,
  );
}

/** Connects a router to a switch that leads to the physical network. */
export function uplinkCommands(link: RouterLink): string[] {
  const port = `${link.switch}-localnet`;
  return [
    ...linkCommands(link),
    `${link.zone} lsp-add ${link.switch} ${port}`,
    `${link.zone} set Logical_Switch_Port ${port} type=localnet addresses=unknown options:network_name=uplink`,
  ];
}

export interface Vm extends PacketHost {
  readonly switch: string;
}

/** Describes a VM on chassis `ZONE-gwCHASSIS` whose default gateway is the router port of `link`. */
export function createVm(name: string, link: RouterLink, chassis: number, ...addresses: string[]): Vm {
  return {
    name,
    zone: link.zone,
    switch: link.switch,
    chassis: `${link.zone}-gw${chassis}`,
    mac: deriveMac(name),
    addresses,
    gatewayMac: deriveMac(getPortNames(link).routerPort),
  };
}

export function vmCommands(vm: Vm): string[] {
  return inZone(vm.zone, [
    `lsp-add ${vm.switch} ${vm.name}`,
    `lsp-set-addresses ${vm.name} '${vm.mac} ${vm.addresses.join(" ")}'`,
  ]);
}

export function portSecurityCommand({ zone, name, mac, addresses }: Vm): string {
  return `${zone} lsp-set-port-security ${name} '${mac} ${addresses.join(" ")}'`;
}

export function inZone(zone: string, commands: readonly string[]): string[] {
  return commands.map((command) => `${zone} ${command}`);
}

/** Lists a ping and a TCP connection from each host to each address of the hosts in other zones. */
export function listMeshFlows(hosts: readonly PacketHost[]): PacketFlow[] {
  return hosts.flatMap(({ name: from, zone }) =>
    hosts
      .flatMap((server) => (server.zone === zone ? [] : server.addresses))
      .flatMap((to): PacketFlow[] => [
        { from, to, protocol: "icmp" },
        { from, to, protocol: "tcp", port: 80 },
      ]),
  );
}

/** Returns an assertion, and the same assertion for the opposite direction. */
export function assertBothDirections(assertion: Assertion): Assertion[] {
  const { from, to, from_prefix, to_prefix } = assertion;
  return [assertion, { ...assertion, from: to, to: from, from_prefix: to_prefix, to_prefix: from_prefix }];
}

/** One zone's part of a setup. */
export type SetupZone = Pick<PublicSetup, "commands" | "hosts" | "transitLinks">;

/** Combines zones. By default, all hosts are intended to reach each other. */
export function combineZones(zones: readonly SetupZone[]): SetupZone & Pick<PublicSetup, "flows"> {
  const hosts = zones.flatMap((zone) => zone.hosts);
  return {
    commands: zones.flatMap((zone) => zone.commands),
    transitLinks: zones.flatMap((zone) => zone.transitLinks),
    hosts,
    flows: listMeshFlows(hosts),
  };
}
