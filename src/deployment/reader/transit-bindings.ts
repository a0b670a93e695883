/** Reads the MAC bindings of transit ports. An SB can have 100,000s of other bindings, which are never read. */

import type { OvsSchema, Replica, TableRequests, WaitOptions } from "ovsdb-client-ts";
import { waitFor } from "ovsdb-client-ts/internal";
import type { Schemas } from "#core/model/index";
import { listZoneTransitRouterPorts, MAC_BINDING_TABLES } from "../ports/mac-bindings.ts";

/** The initial requests of a replica for `followTransitBindings`. */
export const BINDING_REQUESTS: TableRequests<OvsSchema> = Object.fromEntries(
  MAC_BINDING_TABLES.map((table) => [table, { where: false }]),
);

/** The request for the port bindings that `listTransitRouterPorts` needs. */
export const LINK_REQUESTS: TableRequests<OvsSchema> = {
  Port_Binding: {
    columns: ["type", "datapath", "options"],
    where: ["remote", "patch", "l3gateway"].map((type) => ["type", "==", type]),
  },
};

/**
 * Keeps the monitor conditions of an SB replica's MAC bindings equal to its transit ports. A monitor evaluates all
 * conditions in one scan of the table, whereas `select` needs a scan for each port.
 *
 * @returns a function that waits until the replica has the bindings of its current ports
 */
export function followTransitBindings(replica: Replica): (limits: WaitOptions) => Promise<void> {
  let requested = "";
  let acknowledged = Promise.resolve();
  replica.subscribe((changes) => {
    // A VM port has an empty type, and never adds or removes a transit port.
    const changesLinks = () =>
      [...changes].some((change) => change.table === "Port_Binding" && (change.new ?? change.old)?.type);
    if (!changes.initial && !changesLinks()) return;
    const names = listMonitoredPorts(replica);
    if (names.join() === requested) return;
    requested = names.join();
    const where = names.map((name) => ["logical_port", "==", name] as const);
    acknowledged = replica.setConditions(
      Object.fromEntries(MAC_BINDING_TABLES.map((table) => [table, where])),
    );
    acknowledged.catch(() => {});
  });
  return (limits) => waitForConditions(acknowledged, limits);
}

function listMonitoredPorts(replica: Replica): string[] {
  // The cast is safe because the replica was created from the SB schema.
  return listZoneTransitRouterPorts(replica as unknown as Replica<Schemas["sb"]>);
}

/** Applies limits to the result of `Replica.setConditions`. */
export function waitForConditions(
  acknowledged: Promise<void> | undefined,
  limits: WaitOptions,
): Promise<void> {
  return waitFor(limits, {
    listen: (resolve, reject) => {
      acknowledged?.then(resolve, reject);
      return () => {};
    },
    timeoutMessage: () => "no reply to a change of the monitor conditions",
  });
}
