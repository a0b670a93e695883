/**
 * Reads the MAC bindings of links between routers, and the Chassis_Private rows of gateways. The other rows of these
 * tables are never read: an SB can have 100,000s of bindings, and the rows of hypervisors change often.
 */

import type { OvsSchema, Replica, TableRequests, WaitOptions } from "ovsdb-client-ts";
import { waitFor } from "ovsdb-client-ts/internal";
import { isIcGateway } from "#core/model/gateways/chassis";
import type { Schemas } from "#core/model/index";
import { ADJACENCY_BINDING_TYPES, listMacBindingPorts, MAC_BINDING_TABLES } from "../ports/mac-bindings.ts";

/** The SB tables whose rows `followRows` selects. */
export const FOLLOWED_TABLES: readonly string[] = [...MAC_BINDING_TABLES, "Chassis_Private"];

/** The initial requests of a replica for `followRows`. */
export const FOLLOWED_REQUESTS: TableRequests<OvsSchema> = Object.fromEntries(
  FOLLOWED_TABLES.map((table) => [table, { where: false }]),
);

/** The requests for the rows from which `followRows` takes the names of the ports and gateways. */
export const SELECTING_REQUESTS: TableRequests<OvsSchema> = {
  Chassis: { columns: ["name", "other_config"] },
  Datapath_Binding: { columns: ["external_ids"] },
  Port_Binding: {
    columns: ["logical_port", "type", "datapath", "options"],
    where: ADJACENCY_BINDING_TYPES.map((type) => ["type", "==", type]),
  },
};

/**
 * Keeps the monitor conditions of an SB replica equal to its links between routers and its gateways. A monitor evaluates all
 * conditions in one scan of the table, whereas `select` needs a scan for each port.
 *
 * @returns a function that waits until the replica has the rows of its current ports and gateways
 */
export function followRows(replica: Replica): (limits: WaitOptions) => Promise<void> {
  let requested = JSON.stringify([[], []]);
  let acknowledged = Promise.resolve();
  replica.subscribe((changes) => {
    // A VM port has an empty type, and never adds or removes a link.
    const changesNames = () =>
      [...changes].some(
        ({ table, old, new: row }) =>
          table === "Chassis" ||
          table === "Datapath_Binding" ||
          (table === "Port_Binding" && (row ?? old)?.type),
      );
    if (!changes.initial && !changesNames()) return;
    const [ports, gateways] = listMonitoredNames(replica);
    const key = JSON.stringify([ports, gateways]);
    if (key === requested) return;
    requested = key;
    const where = ports.map((name) => ["logical_port", "==", name] as const);
    acknowledged = replica.setConditions({
      ...Object.fromEntries(MAC_BINDING_TABLES.map((table) => [table, where])),
      Chassis_Private: gateways.map((name) => ["name", "==", name] as const),
    });
    acknowledged.catch(() => {});
  });
  return (limits) => waitForConditions(acknowledged, limits);
}

function listMonitoredNames(replica: Replica): [ports: string[], gateways: string[]] {
  // The cast is safe because the replica was created from the SB schema.
  const sb = replica as unknown as Replica<Schemas["sb"]>;
  const gateways = [...sb.table("Chassis")].filter(isIcGateway).map(({ name }) => name);
  return [listMacBindingPorts(sb), gateways.sort()];
}

/** Applies limits to the result of `Replica.setConditions`. Without a request, there is nothing to wait for. */
export function waitForConditions(
  acknowledged: Promise<void> | undefined,
  limits: WaitOptions,
): Promise<void> {
  return waitFor(limits, {
    listen: (resolve, reject) => {
      Promise.resolve(acknowledged).then(resolve, reject);
      return () => {};
    },
    timeoutMessage: () => "no reply to a change of the monitor conditions",
  });
}
