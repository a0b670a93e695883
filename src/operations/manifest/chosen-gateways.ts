/** Records the gateways that `apply` has chosen for a port, because no manifest lists them. */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { CHOSEN_GATEWAYS_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";

/** Stores the choice on a router port. */
export function recordChosenGateways(
  txn: Transaction<Schemas["nb"]>,
  port: Uuid<"Logical_Router_Port">,
  gateways: readonly GatewayPriority[],
): void {
  const value = gateways.map(({ chassis }) => encodeURIComponent(chassis)).join();
  if (value !== "") txn.setKey("Logical_Router_Port", port, "external_ids", CHOSEN_GATEWAYS_KEY.name, value);
}

/**
 * Removes the record if a manifest lists the port's gateways without a chosen one. Otherwise the record stays, so that
 * an exported manifest changes nothing.
 *
 * @param gateways the zone's interconnection gateways
 */
export function releaseChosenGateways(
  txn: Transaction<Schemas["nb"]>,
  port: Uuid<"Logical_Router_Port">,
  listed: readonly string[],
  gateways: readonly GatewayPriority[],
): void {
  const chosen = selectChosenGateways(txn.get("Logical_Router_Port", port), gateways);
  if (chosen.some((name) => !listed.includes(name)))
    txn.removeKey("Logical_Router_Port", port, "external_ids", CHOSEN_GATEWAYS_KEY.name);
}

/** Selects those of a zone's gateways that were chosen for a port. */
export function selectChosenGateways(
  port: LogicalRouterPort | undefined,
  gateways: readonly GatewayPriority[],
): string[] {
  const chosen = CHOSEN_GATEWAYS_KEY.get(port)?.split(",") ?? [];
  return gateways
    .map(({ chassis }) => chassis)
    .filter((name) => chosen.includes(encodeURIComponent(name)))
    .sort(compareNatural);
}
