/** Searches a whole NB for switch ports whose tunnel key blocks ovn-northd, and with it the interconnection (IC0806). */

import type { OvsdbClient, WaitOptions } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { MAX_PORT_KEY, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";
import { extractRows } from "./read-tables.ts";

/** Each key costs the server a scan of all ports. Further keys are found after these have been fixed. */
const MAX_KEYS_PER_SEARCH = 3;

/** Returns the names of ports that request a tunnel key above the maximum. */
export async function readPortsWithInvalidKeys(client: OvsdbClient, limits: WaitOptions): Promise<string[]> {
  const table = "Logical_Switch_Port";
  // A condition cannot compare the values of a map. Without `_uuid`, which `client.select` always adds, the server
  // returns equal rows only once (RFC 7047 §5.2.2), and the VM ports of a hypervisor usually have equal options.
  const select = { op: "select", table, columns: ["options"], where: [["options", "!=", ["map", []]]] };
  const reply = await client.session.request("transact", [client.database, select], limits);
  const keys = extractRows(reply, 0, table)
    .flatMap((row) => (isJsonObject(row) && Array.isArray(row.options) ? row.options[1] : []))
    .flatMap((entry) => (Array.isArray(entry) && entry[0] === TUNNEL_KEY_OPTION.name ? String(entry[1]) : []))
    .filter((key) => Number(key) > MAX_PORT_KEY);
  const selectPorts = (key: string) =>
    client.select(table, {
      columns: ["name"],
      where: [["options", "includes", { [TUNNEL_KEY_OPTION.name]: key }]],
      ...limits,
    });
  const ports = await Promise.all([...new Set(keys)].slice(0, MAX_KEYS_PER_SEARCH).map(selectPorts));
  return ports.flat().map(({ name }) => String(name));
}
