import { formatTextTable } from "#commands/shared/format/table";
import { formatCountedNoun } from "#core/util/counted-noun";
import { toPrintable } from "#core/util/printable";
import type { AddressAllocation } from "#operations/ipam/address-pool";
import type { SwitchUsage } from "#operations/ipam/subnet-usage";

/** A larger number of free addresses is printed as a power of two. Only IPv6 subnets exceed it. */
const MAX_EXACT_ADDRESSES = 2n ** 32n;

/** Formats the subnets of one switch, and a table of its addresses. */
export function formatAllocations(
  name: string,
  networks: readonly string[],
  allocations: readonly AddressAllocation[],
): string {
  const rows = allocations.map(({ address, owner, reserved, managedBy }) => [
    address,
    managedBy ?? (reserved ? "reserved" : "port"),
    owner,
  ]);
  const heading = `${toPrintable(name)}: ${networks.join(", ") || "no network"}\n`;
  return rows.length === 0 ? heading : `${heading}\n${formatTextTable(["ADDRESS", "TYPE", "OWNER"], rows)}`;
}

/** Formats a summary, and a table with one row for each subnet and for each switch without a subnet. */
export function formatSubnetUsage(switches: readonly SwitchUsage[]): string {
  if (switches.length === 0) return "No transit switches found.\n";
  const subnets = switches.flatMap((entry) => entry.subnets);
  const full = subnets.filter(({ free }) => free === 0n).length;
  const summary = [
    formatCountedNoun(switches.length, "transit switch", "transit switches"),
    formatCountedNoun(subnets.length, "subnet"),
    ...(full > 0 ? [`${full} full`] : []),
  ];
  const head = ["SWITCH", "SUBNET", "USED", "RESERVED ONLY", "FREE", ""];
  return `${summary.join(", ")}.\n\n${formatTextTable(head, switches.flatMap(listRows))}`;
}

function listRows({ transitSwitch, subnets, outside }: SwitchUsage): string[][] {
  const rows = subnets.map(({ network, declared, used, reserved, free }) => [
    transitSwitch,
    network,
    String(used),
    String(reserved),
    free > MAX_EXACT_ADDRESSES ? `~2^${Math.round(Math.log2(Number(free)))}` : String(free),
    declared ? "" : "inferred",
  ]);
  if (outside > 0) rows.push([transitSwitch, "-", String(outside), "-", "-", "outside the subnets"]);
  return rows.length > 0 ? rows : [[transitSwitch, "-", "0", "0", "-", "no subnet"]];
}
