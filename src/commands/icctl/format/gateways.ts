import type { GatewayDrainState } from "#deployment/gateways/gateway-drains";

/**
 * The note for a result that is based only on the databases. The databases do not show whether a tunnel is
 * blocked.
 */
export const UNDERLAY_NOTE = "The underlay was not tested; run ovn-icctl gateway ping on a gateway.";

/** The description of each drain state. Each text completes the sentence "The gateway is ...". */
export const DRAIN_STATE_TEXTS: Readonly<Record<GatewayDrainState, string>> = {
  drained: "drained",
  reverted: "drained, but has the highest priority on a port",
  "still-active": "drained, but still active: no other gateway took over",
  "still-used": "drained, but another zone still sends traffic to it",
};
