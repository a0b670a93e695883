/** The test cases of all checks except the server checks. */

import { AGGREGATE_CASES } from "./aggregates.ts";
import { CROSSED_KEY_CASES } from "./crossed-keys.ts";
import { GATEWAY_PORT_CASES } from "./gateway-ports.ts";
import type { CheckCase } from "./mutations.ts";
import { PORT_CASES } from "./ports.ts";
import { RBAC_CASES } from "./rbac.ts";
import { RELEASE_CASES } from "./releases.ts";
import { ROUTE_CONFLICT_CASES } from "./route-conflicts.ts";
import { ROUTE_CASES } from "./routes.ts";
import { STALE_ROW_CASES } from "./stale-rows.ts";
import { TRAFFIC_LOSS_CASES } from "./traffic-loss.ts";
import { TUNNEL_CASES } from "./tunnels.ts";
import { ZONE_CASES } from "./zones.ts";

export const CASES: readonly CheckCase[] = [
  ...ZONE_CASES,
  ...PORT_CASES,
  ...GATEWAY_PORT_CASES,
  ...ROUTE_CASES,
  ...ROUTE_CONFLICT_CASES,
  ...AGGREGATE_CASES,
  ...STALE_ROW_CASES,
  ...CROSSED_KEY_CASES,
  ...TRAFFIC_LOSS_CASES,
  ...RBAC_CASES,
  ...RELEASE_CASES,
  ...TUNNEL_CASES,
];
