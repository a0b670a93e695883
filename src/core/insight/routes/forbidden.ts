/** Whether a route can come at all, as things are set. */
import type { Explanation } from "./explain.ts";
import type { Stop } from "./ladder.ts";
import { stopsOf } from "./ladder.ts";

/** The option that keeps a route back, if on every way it is one: then it is of no use to wait for it. */
export function forbiddenBy({ verdict, paths }: Explanation): Stop | null {
  if (verdict !== "stopped") return null;
  const ladders = paths.flatMap(({ advertised, ladder, arrivals }) =>
    advertised === null ? [ladder] : arrivals.map((arrival) => arrival.ladder),
  );
  const first = ladders.map((ladder) => stopsOf(ladder)[0]);
  return first.every((stop) => stop?.decidedBy?.option !== undefined) ? (first[0] ?? null) : null;
}

/** The rules by which it is the zone, or its controller, that something is wrong with. */
export const TAKING_PART: readonly string[] = ["registered", "transit-port", "controller"];

/** Whether it is only for controllers to do their part: then it is of use to wait. */
export function isUnderWay({ paths }: Pick<Explanation, "paths">): boolean {
  return paths.some(({ advertised, ladder, arrivals }) => {
    const ladders = advertised === null ? [ladder] : arrivals.map((arrival) => arrival.ladder);
    return ladders.some((one) => TAKING_PART.includes(stopsOf(one)[0]?.rule ?? ""));
  });
}
