/** The record that `ovn-icctl gateway drain` leaves in NB. */
import type { ZoneView } from "../zone/zone-view.ts";

/** Returns the key in `NB_Global.options` that marks a gateway as drained. */
export function formatGatewayDrainOption(chassis: string): string {
  return `ovn-ic-drained-gateway-${chassis}`;
}

/** Checks whether a gateway was drained and has not been undrained since. */
export function hasGatewayDrainRecord({ options }: ZoneView, chassis: string): boolean {
  return options.has(formatGatewayDrainOption(chassis));
}

/** Returns the names of the gateways that are marked as drained in `NB_Global.options`. */
export function listDrainedGateways(options: ReadonlyMap<string, string>): string[] {
  const prefix = formatGatewayDrainOption("");
  return [...options.keys()]
    .flatMap((key) => (key.startsWith(prefix) ? key.slice(prefix.length) : []))
    .sort();
}
