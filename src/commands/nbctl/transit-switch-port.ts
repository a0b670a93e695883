import { parsePortAddresses } from "#core/net/port-addresses";
import { formatAddress } from "#core/net/prefix";
import type { AnyRow, CommandContext, CommandHandler, PrerequisiteContext } from "../ctl/command/index.ts";
import { applySetting, monitorSettingColumns } from "../ctl/common-commands/database/index.ts";
import { findTable, getColumnText, monitorTable } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";
import { findRowToDelete, requireByNameOrUuid, requireTable } from "./row-lookup.ts";

const SWITCH = "Transit_Switch";
const PORT = "Transit_Switch_Port";

export const tspAdd: CommandHandler = {
  prerequisites: (context) => {
    monitorPorts(context);
    monitorSettingColumns(context, findTable(context.schema, PORT), context.args.slice(2));
  },
  run: (context) => {
    const { args, options, schema, txn } = context;
    const [switchId = "", name = "", ...settings] = args;
    const transitSwitch = requireByNameOrUuid(context, SWITCH, "switch", switchId);
    const [existing] = txn.find(PORT, "name", name);
    if (existing !== undefined && !options.has("may-exist")) {
      throw new CommandError(`${name}: a port with this name already exists`);
    }
    const port = existing?._uuid ?? txn.insert(PORT, { name });
    txn.verify(PORT, port, ["name"]);
    for (const setting of settings) applySetting(context, findTable(schema, PORT), port, setting);
    if (existing !== undefined) return;
    txn.verify(SWITCH, transitSwitch._uuid, ["name"]);
    txn.mutate(SWITCH, transitSwitch._uuid, "ports", "insert", [port]);
  },
};

export const tspSetAddr: CommandHandler = {
  prerequisites: monitorPorts,
  run: (context) => {
    const [id = "", ...addresses] = context.args;
    const { txn } = context;
    const port = requireByNameOrUuid(context, PORT, "switch port", id);
    const invalid = addresses.find((address) => !isValidPortAddress(address));
    if (invalid !== undefined) {
      throw new CommandError(
        `${invalid}: Invalid address format. See ovn-ic-nb(5). ` +
          "Hint: An Ethernet address must be listed before an IP address, together as a single argument.",
      );
    }
    checkDuplicateAddresses(context, port, addresses);
    txn.verify(PORT, port._uuid, ["name"]);
    txn.update(PORT, port._uuid, { addresses });
  },
};

export const tspDel: CommandHandler = {
  prerequisites: monitorPorts,
  run: (context) => {
    const { txn } = context;
    const port = findRowToDelete(context, PORT, "switch port");
    if (port === undefined) return;
    const owner = findParentSwitch(context, port);
    if (owner !== undefined) txn.mutate(SWITCH, owner._uuid, "ports", "delete", [port._uuid]);
    txn.delete(PORT, port._uuid);
  },
};

function monitorPorts(context: PrerequisiteContext): void {
  requireTable(context, PORT);
  monitorTable(context, SWITCH, ["name", "ports"]);
  monitorTable(context, PORT, ["name", "addresses"]);
}

function getPortUuids(transitSwitch: AnyRow): readonly unknown[] {
  return Array.isArray(transitSwitch.ports) ? transitSwitch.ports : [];
}

function findParentSwitch({ txn }: CommandContext, port: AnyRow): AnyRow | undefined {
  return [...txn.rows(SWITCH)].find((transitSwitch) => getPortUuids(transitSwitch).includes(port._uuid));
}

/** Validates a port address. As in OVN, text after a MAC, or after `dynamic` and the start of an IP, is not checked. */
function isValidPortAddress(address: string): boolean {
  if (["unknown", "dynamic", "router"].includes(address)) return true;
  return /^dynamic\s*[\da-fA-F:.]/.test(address) || parsePortAddresses(address) !== null;
}

/** Returns each IP address in `addresses` in canonical form, together with its address family. */
function extractIpAddresses(addresses: readonly string[]): Map<string, 4 | 6> {
  const found = new Map<string, 4 | 6>();
  for (const address of addresses) {
    const parsed = parsePortAddresses(address);
    if (parsed === null) continue;
    for (const prefix of [...parsed.ipv4, ...parsed.ipv6]) found.set(formatAddress(prefix), prefix.family);
  }
  return found;
}

/** Rejects an IP address that is already used by another port on the same switch. */
function checkDuplicateAddresses(context: CommandContext, port: AnyRow, addresses: readonly string[]): void {
  const transitSwitch = findParentSwitch(context, port);
  if (transitSwitch === undefined) return;
  const wanted = extractIpAddresses(addresses);
  // Add the rows that were just checked to the transaction's `verify` conditions. The transaction is then
  // retried if another client adds a port or an address.
  if (wanted.size > 0) context.txn.verify(SWITCH, transitSwitch._uuid, ["ports"]);
  for (const uuid of getPortUuids(transitSwitch)) {
    const other = uuid === port._uuid ? undefined : context.txn.get(PORT, String(uuid));
    if (other === undefined) continue;
    if (wanted.size > 0) context.txn.verify(PORT, other._uuid, ["addresses"]);
    const taken = extractIpAddresses(Array.isArray(other.addresses) ? other.addresses.map(String) : []);
    for (const [ip, family] of wanted) {
      if (!taken.has(ip)) continue;
      throw new CommandError(
        `Error on switch ${getColumnText(transitSwitch, "name")}: duplicate IPv${family} address '${ip}' ` +
          `found on logical switch port '${getColumnText(other, "name")}'`,
      );
    }
  }
}
