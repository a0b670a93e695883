/** Builds the `trace` commands of a network's view. */

import type { NextStep, TenantNetwork } from "#analysis/topology/model";
import { formatAddress, isHostPrefix, parseAddress, parsePrefix } from "#core/net/prefix";

/**
 * Lists a command for each protocol and port of a VIP, or else one command.
 *
 * @param template see `Topology.traceCommand`
 * @param host the target without its zone; by default, the only address of the network, or a placeholder
 */
export function listTraceCommands(
  template: readonly string[],
  { zone, prefix, services }: TenantNetwork,
  host = findOnlyAddress(prefix),
): NextStep["fix"] {
  const placeholders = host === undefined ? ["SOURCE", "VM"] : ["SOURCE"];
  // `trace` accepts a zone only before a port, and no port may have the address.
  const target = host !== undefined && parseAddress(host) !== null ? host : `${zone}/${host ?? "VM"}`;
  const options = services?.map(({ protocol, port }) => [`--${protocol}=${port}`]) ?? [[]];
  return options.map((own) => ({
    zone: null,
    argv: template.flatMap((word) => (word === "TARGET" ? [target, ...own] : word)),
    placeholders,
  }));
}

function findOnlyAddress(text: string): string | undefined {
  const prefix = parsePrefix(text);
  return prefix !== null && isHostPrefix(prefix) ? formatAddress(prefix) : undefined;
}
