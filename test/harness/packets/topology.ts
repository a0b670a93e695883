/**
 * Building blocks for the deployments that the packet oracle runs. Zone `azN` has the router `lrN`. Every
 * network is dual stack: network K of zone N is 10.N.K.0/24 and fd00:N:K::/64, and the router has host number
 * 1.
 */
import type { PacketDeployment, PacketHost } from "./packet-oracle.ts";

export type IpFamily = 4 | 6;

/** The number of the network that connects a router to its uplink. */
export const UPLINK_NETWORK = 9;

/** Returns the address of a host in network `k` of zone `n`. */
export function hostAddress(family: IpFamily, n: number, k: number, host: number): string {
  return family === 4 ? `10.${n}.${k}.${host}` : `fd00:${n}:${k}::${host}`;
}

/** Returns the prefix of network `k` of zone `n`. */
export function networkPrefix(family: IpFamily, n: number, k: number): string {
  return family === 4 ? `10.${n}.${k}.0/24` : `fd00:${n}:${k}::/64`;
}

/** Returns the address of router `lrN` on transit switch `tsK`. */
export function transitAddress(family: IpFamily, n: number, k: number): string {
  return family === 4 ? `169.254.${k}.${n}` : `fd99:${k}::${n}`;
}

/** Returns host number 10 of network `k` in zone `n`. The host is named `vmN-K`. */
export function createHost(n: number, k: number, gateway: 1 | 2 | null): PacketHost {
  return {
    name: `vm${n}-${k}`,
    zone: `az${n}`,
    chassis: gateway === null ? null : `az${n}-gw${gateway}`,
    mac: `02:00:00:0${n}:0${k}:10`,
    addresses: [hostAddress(4, n, k, 10), hostAddress(6, n, k, 10)],
    gatewayMac: `02:00:00:0${n}:0${k}:01`,
  };
}

/** Adds switch `lsN-K` with the router port `lrN-lsN-K` and the port of host `vmN-K`. */
export function networkCommands(n: number, k: number): string[] {
  const { name, mac, addresses, gatewayMac } = createHost(n, k, 1);
  const networks = `${hostAddress(4, n, k, 1)}/24 ${hostAddress(6, n, k, 1)}/64`;
  return [
    `az${n} ls-add ls${n}-${k}`,
    ...routerPortCommands(n, `ls${n}-${k}`, `${gatewayMac} ${networks}`),
    `az${n} lsp-add ls${n}-${k} ${name}`,
    `az${n} lsp-set-addresses ${name} '${mac} ${addresses.join(" ")}'`,
  ];
}

/** Connects the uplink switch of zone `n` to the physical network. */
export function localnetCommands(n: number): string[] {
  return [
    `az${n} lsp-add ls${n}-${UPLINK_NETWORK} localnet${n}`,
    `az${n} lsp-set-type localnet${n} localnet`,
    `az${n} lsp-set-addresses localnet${n} unknown`,
    `az${n} lsp-set-options localnet${n} network_name=uplink`,
  ];
}

/**
 * Attaches router `lrN` to transit switch `tsK` through the port `lrN-tsK`. The port has no gateway chassis
 * yet.
 */
export function transitCommands(n: number, k: number): string[] {
  const networks = `${transitAddress(4, n, k)}/24 ${transitAddress(6, n, k)}/64`;
  return routerPortCommands(n, `ts${k}`, `02:00:01:0${n}:0${k}:01 ${networks}`);
}

/** Makes the BFD sessions of zone `n` survive 255 s without a packet, the maximum at the default interval. */
export function bfdToleranceCommand(n: number): string {
  return `az${n} set NB_Global . options:bfd-mult=255`;
}

function routerPortCommands(n: number, logicalSwitch: string, macAndNetworks: string): string[] {
  const [port, peer] = [`lr${n}-${logicalSwitch}`, `${logicalSwitch}-lr${n}`];
  return [
    `az${n} lrp-add lr${n} ${port} ${macAndNetworks}`,
    `az${n} lsp-add ${logicalSwitch} ${peer}`,
    `az${n} lsp-set-type ${peer} router`,
    `az${n} lsp-set-addresses ${peer} router`,
    `az${n} lsp-set-options ${peer} router-port=lr${n}-${logicalSwitch}`,
  ];
}

/**
 * Returns a deployment with two zones. Each zone is attached to ts1 through `azN-gw1` and has the VM `vmN-1`
 * on `azN-gw2`. The commands in `commands` run last.
 */
export function twoZoneDeployment(
  commands: readonly string[] = [],
  hosts: readonly PacketHost[] = [],
): PacketDeployment {
  const zoneCommands = [1, 2].flatMap((n) => [
    `az${n} lr-add lr${n}`,
    ...networkCommands(n, 1),
    ...transitCommands(n, 1),
    `az${n} lrp-set-gateway-chassis lr${n}-ts1 az${n}-gw1`,
  ]);
  return {
    zones: ["az1", "az2"],
    steps: [["ic ts-add ts1"], zoneCommands, commands],
    hosts: [createHost(1, 1, 2), createHost(2, 1, 2), ...hosts],
  };
}
