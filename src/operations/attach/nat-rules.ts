/** Keeps a router's NAT rules working when the router gets another gateway port. */

import type { Transaction, Uuid } from "ovsdb-client-ts";
import { SchemaError } from "ovsdb-client-ts";
import { isGatewayRouter } from "#core/model/gateways/chassis";
import type { Schemas } from "#core/model/index";
import { hasGatewayChassis, listNatPorts } from "#core/model/index";

/**
 * Keeps each NAT rule on its current port when `port` becomes a gateway port. Sets `gateway_port` on the
 * rules that ovn-northd would otherwise ignore or move. Call this function before assigning gateway chassis
 * or an HA chassis group to `port`. The function does nothing if `port` is already a gateway port.
 */
export function pinNatRules(
  txn: Transaction<Schemas["nb"]>,
  router: Uuid<"Logical_Router">,
  port: Uuid<"Logical_Router_Port">,
): void {
  const [routerRow, portRow] = [txn.get("Logical_Router", router), txn.get("Logical_Router_Port", port)];
  if (routerRow === undefined || portRow === undefined || hasGatewayChassis(portRow)) return;
  // A gateway router applies its rules at every port.
  if (isGatewayRouter(routerRow)) return;
  txn.verify("Logical_Router", router, ["nat"]);
  if (routerRow.nat.length === 0) return;
  const before = routerRow.ports.flatMap((uuid) => txn.get("Logical_Router_Port", uuid) ?? []);
  // Only the presence of a gateway chassis matters, so any UUID can represent the future row.
  const gateway_chassis = [port as string as Uuid<"Gateway_Chassis">];
  const after = before.map((row) => (row._uuid === port ? { ...row, gateway_chassis } : row));
  for (const rule of routerRow.nat.flatMap((uuid) => txn.get("NAT", uuid) ?? [])) {
    const [current] = listNatPorts(routerRow, before, rule);
    if (current === undefined || listNatPorts(routerRow, after, rule)[0]?._uuid === current._uuid) continue;
    try {
      txn.update("NAT", rule._uuid, { gateway_port: current._uuid });
    } catch (error) {
      // The column does not exist before OVN 22.06. The check `nat-rule-ignored` then refuses the change.
      if (!(error instanceof SchemaError)) throw error;
    }
  }
}
