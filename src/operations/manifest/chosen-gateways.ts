/**
 * Records the gateways that `apply` has chosen for a port, because no manifest lists them. The choice serves only to
 * detect a lost gateway. Unlike an ownership record, it belongs to no manifest and is never written back.
 */
import type { Transaction, Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, Schemas } from "#core/model/index";
import { CHOSEN_GATEWAYS_KEY } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { compareNatural } from "#core/util/natural-order";
import { findPortRecord } from "./saved-gateways.ts";

/** Stores the choice on a router port. */
export function recordChosenGateways(
  txn: Transaction<Schemas["nb"]>,
  port: Uuid<"Logical_Router_Port">,
  gateways: readonly GatewayPriority[],
): void {
  const value = gateways.map(({ chassis }) => encodeURIComponent(chassis)).join();
  if (value !== "") txn.setKey("Logical_Router_Port", port, "external_ids", CHOSEN_GATEWAYS_KEY.name, value);
  else if (CHOSEN_GATEWAYS_KEY.has(txn.get("Logical_Router_Port", port)))
    txn.removeKey("Logical_Router_Port", port, "external_ids", CHOSEN_GATEWAYS_KEY.name);
}

/**
 * Removes the choice if a manifest lists the port's current gateways, and thereby accepts the loss of a chosen one.
 * Otherwise the choice stays, so that an exported manifest changes nothing.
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

/**
 * Selects those of a zone's gateways that were chosen for a port. The result is empty while a manifest has replaced
 * the port's gateways; the choice applies again when they return.
 */
export function selectChosenGateways(
  port: LogicalRouterPort | undefined,
  gateways: readonly GatewayPriority[],
): string[] {
  if (findPortRecord(port) !== undefined) return [];
  const chosen = CHOSEN_GATEWAYS_KEY.get(port)?.split(",") ?? [];
  return gateways
    .map(({ chassis }) => chassis)
    .filter((name) => chosen.includes(encodeURIComponent(name)))
    .sort(compareNatural);
}
