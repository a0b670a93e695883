/** Records the gateways that `apply` has chosen for a port, because no manifest lists them. */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { CHOSEN_GATEWAYS_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";

/** Stores the choice on a router port. An empty list removes the record. */
export function recordChosenGateways(
  txn: Transaction<Schemas["nb"]>,
  port: Uuid<"Logical_Router_Port">,
  gateways: readonly GatewayPriority[],
): void {
  const { name } = CHOSEN_GATEWAYS_KEY;
  const value = gateways.map(({ chassis }) => encodeURIComponent(chassis)).join();
  if (value !== "") txn.setKey("Logical_Router_Port", port, "external_ids", name, value);
  else if (CHOSEN_GATEWAYS_KEY.has(txn.get("Logical_Router_Port", port)))
    txn.removeKey("Logical_Router_Port", port, "external_ids", name);
}

/** Selects those of a zone's gateways that were chosen for a port. */
export function selectChosenGateways(port: LogicalRouterPort, gateways: readonly string[]): string[] {
  const chosen = CHOSEN_GATEWAYS_KEY.get(port)?.split(",") ?? [];
  return gateways.filter((name) => chosen.includes(encodeURIComponent(name)));
}
