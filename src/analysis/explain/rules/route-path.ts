import type { AdvertiseResult } from "./advertise-results.ts";
import type { LearnResult } from "./learn-results.ts";

/** The propagation of a route from one source row over one transit switch. */
export interface RoutePath extends AdvertiseResult {
  readonly learnResults: readonly LearnResult[];
}
