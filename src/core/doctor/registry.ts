/** All checks, in the order of their codes. */
import type { DoctorCheck } from "../diagnostics/check.ts";
import { GATEWAY_CHECKS } from "./gateways.ts";
import { PORT_CHECKS } from "./ports.ts";
import { ROUTE_CONFLICT_CHECKS } from "./route-conflicts.ts";
import { FILTER_CHECKS } from "./route-filters.ts";
import { ROUTE_CHECKS } from "./routes.ts";
import { SERVER_CHECKS } from "./servers.ts";
import { STALE_CHECKS } from "./stale-rows.ts";
import { SWITCH_CHECKS } from "./transit-switches.ts";
import { TUNNEL_KEY_CHECKS } from "./tunnel-keys.ts";
import { ZONE_CHECKS } from "./zones.ts";

export const DOCTOR_CHECKS: readonly DoctorCheck[] = [
  ...GATEWAY_CHECKS,
  ...ZONE_CHECKS,
  ...SWITCH_CHECKS,
  ...PORT_CHECKS,
  ...FILTER_CHECKS,
  ...ROUTE_CHECKS,
  ...ROUTE_CONFLICT_CHECKS,
  ...STALE_CHECKS,
  ...TUNNEL_KEY_CHECKS,
  ...SERVER_CHECKS,
];
