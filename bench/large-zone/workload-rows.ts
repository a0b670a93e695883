/** Builds the NB rows of VMs and pods. */
import type { JsonValue } from "ovsdb-client-ts";
import type { JsonRow } from "#test/harness/databases/transact";
import { insert, namedUuid, ovsdbMap } from "#test/harness/databases/transact";

const ADDRESSES_PER_OCTET = 250;
const PORTS_PER_TEAM = 100;

/** The operations of one NB transaction. */
export class NbTransaction {
  readonly operations: JsonValue[] = [];

  /** Inserts a row, and returns a reference to it. */
  insert(table: string, row: JsonRow): JsonValue {
    const label = `row${this.operations.length}`;
    this.operations.push(insert(table, label, row));
    return namedUuid(label);
  }

  /** Inserts a `to-lport` ACL, and returns a reference to it. */
  insertAcl(priority: number, match: string, action = "allow-related"): JsonValue {
    return this.insert("ACL", { direction: "to-lport", priority, match, action });
  }

  /** Mutates a set or map in the row that has the given name. */
  mutate(table: string, name: string, column: string, mutator: "insert" | "delete", value: JsonValue): void {
    this.operations.push({
      op: "mutate",
      table,
      where: [["name", "==", name]],
      mutations: [[column, mutator, value]],
    });
  }
}

/**
 * Returns address `n` of a /16 network, for `n` below 63,750. The first /24 is left to the example sandbox.
 *
 * @example formatAddress("10.16", 0); // "10.16.1.1"
 */
export function formatAddress(network: string, n: number): string {
  return `${network}.${1 + Math.floor(n / ADDRESSES_PER_OCTET)}.${1 + (n % ADDRESSES_PER_OCTET)}`;
}

/** Returns the switch port for address `n` of a /16 network. The port's name ends with the name of its hypervisor. */
export function buildPort(network: string, n: number, hypervisor: number) {
  const address = formatAddress(network, n);
  const octets = address.split(".").map((octet) => Number(octet).toString(16).padStart(2, "0"));
  return {
    name: `w${octets.join("")}.hv${hypervisor}`,
    addresses: `06:00:${octets.join(":")} ${address}`,
    external_ids: ovsdbMap({ owner: `team-${Math.floor(n / PORTS_PER_TEAM)}/workload-${n}` }),
  };
}

/** Returns the hypervisor of a port from `buildPort`, or undefined for any other port. */
export function parseHypervisor(port: string): number | undefined {
  const [, digits] = /\.hv(\d+)$/.exec(port) ?? [];
  return digits === undefined ? undefined : Number(digits);
}
