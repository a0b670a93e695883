import { clearHostBits, formatPrefix, parsePrefix } from "#core/net/prefix";
import type { AnyRow, CommandContext, CommandHandler, PrerequisiteContext } from "../ctl/command/index.ts";
import { applySetting } from "../ctl/common-commands/database/index.ts";
import { findTable, getColumnText, monitorTable } from "../ctl/lookup/index.ts";
import { CommandError } from "../shared/index.ts";
import { findRowToDelete, requireByNameOrUuid, requireTable } from "./row-lookup.ts";

const ROUTER = "Transit_Router";
const PORT = "Transit_Router_Port";

export const trpAdd: CommandHandler = {
  prerequisites: monitorPorts,
  run: (context) => {
    const { args, options, schema, txn } = context;
    const [routerId = "", name = "", mac = "", ...rest] = args;
    // The `COLUMN=VALUE` arguments start at the first argument that contains "=".
    const settingsAt = rest.findIndex((arg) => arg.includes("="));
    const networks = settingsAt === -1 ? rest : rest.slice(0, settingsAt);
    const settings = settingsAt === -1 ? [] : rest.slice(settingsAt);
    const router = requireByNameOrUuid(context, ROUTER, "router", routerId);
    if (parseMac(mac) === null) throw new CommandError(`${name}: invalid mac address ${mac}`);
    const [existing] = txn.find(PORT, "name", name);
    if (existing !== undefined) {
      if (!options.has("may-exist")) throw new CommandError(`${name}: a port with this name already exists`);
      checkExistingPortMatches(existing, name, mac, networks);
      txn.verify(PORT, existing._uuid, ["name", "mac", "networks"]);
      return;
    }
    const invalid = networks.find((network) => parsePrefix(network) === null);
    if (invalid !== undefined) throw new CommandError(`${name}: invalid network address: ${invalid}`);
    const port = txn.insert(PORT, { name, mac, networks, tr_uuid: router._uuid });
    const table = findTable(schema, PORT);
    for (const setting of settings) applySetting(context, table, port, setting);
    addPort(context, router, port);
  },
};

export const trpDel: CommandHandler = {
  prerequisites: monitorPorts,
  run: (context) => {
    const { txn } = context;
    const port = findRowToDelete(context, PORT, "router port");
    if (port === undefined) return;
    for (const router of [...txn.rows(ROUTER)]) {
      if (!Array.isArray(router.ports) || !router.ports.includes(port._uuid)) continue;
      txn.mutate(ROUTER, router._uuid, "ports", "delete", [port._uuid]);
    }
    txn.delete(PORT, port._uuid);
  },
};

function monitorPorts(context: PrerequisiteContext): void {
  requireTable(context, PORT);
  monitorTable(context, ROUTER, ["name", "ports"]);
  monitorTable(context, PORT, ["name", "mac", "networks", "chassis", "other_config", "tr_uuid"]);
}

function addPort({ txn }: CommandContext, router: AnyRow, port: string): void {
  txn.verify(ROUTER, router._uuid, ["name"]);
  txn.mutate(ROUTER, router._uuid, "ports", "insert", [port]);
}

/**
 * Implements `--may-exist`: checks that the existing port has the given MAC address and networks. Host bits
 * are ignored.
 */
function checkExistingPortMatches(row: AnyRow, name: string, mac: string, networks: readonly string[]): void {
  const existingMac = getColumnText(row, "mac");
  if (parseMac(existingMac) !== parseMac(mac)) {
    throw new CommandError(`${name}: port already exists with mac ${existingMac}`);
  }
  const wanted = parseNetworkSet(networks);
  if (wanted === null) throw new CommandError(`${name}: Invalid networks configured`);
  const present = parseNetworkSet(Array.isArray(row.networks) ? row.networks.map(String) : []);
  if (present === null) throw new CommandError(`${name}: Existing port has invalid networks configured`);
  if (wanted.size !== present.size || [...wanted].some((network) => !present.has(network))) {
    throw new CommandError(`${name}: port already exists with different network`);
  }
}

function parseNetworkSet(texts: readonly string[]): ReadonlySet<string> | null {
  const networks = new Set<string>();
  for (const text of texts) {
    const prefix = parsePrefix(text);
    if (prefix === null) return null;
    networks.add(formatPrefix(clearHostBits(prefix)));
  }
  return networks;
}

/**
 * Normalizes a MAC address. For example, `0:A:…` becomes `00:0a:…`. Returns null if the address is invalid.
 */
function parseMac(text: string): string | null {
  if (!/^[0-9a-f]{1,2}(:[0-9a-f]{1,2}){5}$/i.test(text)) return null;
  const octets = text.split(":").map((octet) => octet.toLowerCase().padStart(2, "0"));
  return octets.join(":");
}
