// What has become of a router's routes on a transit switch: `attach --wait` ends with it.

import type { Outline, Place, World } from "../../../../core/insight/index.ts";
import { count, explainRoute, isUnderWay, outlineRoutes } from "../../../../core/insight/index.ts";
import { printable } from "../../../../core/printable.ts";
import { EXIT } from "../../insight/output.ts";
import { formatVerdict, NAMED, nextSteps } from "../../insight/route-output.ts";
import type { Ended } from "../settled.ts";

/** @returns what is not done yet; or, once controllers have nothing left to do, the verdicts */
export function howRoutesFare(world: World, { zone, router }: Place, over: string): string | Ended {
  const from = { zone, router };
  const found = outlineRoutes(world, from, over);
  if (found.length === 0)
    return { said: printable(`${zone}/${router} has no route to advertise yet.`), status: EXIT.fine };
  const explain = ({ asked: text }: Outline) => explainRoute(world, { text, from, to: null, over });
  const underWay = found.find(isUnderWay);
  if (underWay !== undefined) return formatVerdict(explain(underWay)).replace(/\.$/, "");
  // What a zone keeps to itself, as it does default routes, nobody waits for; unless it is all.
  const offered = found.filter(({ paths }) => paths.some(({ advertised }) => advertised !== null));
  const told = offered.length > 0 ? offered : found;
  const stopped = told.filter(({ verdict }) => verdict === "stopped");
  const first = [...stopped, ...told.filter(({ verdict }) => verdict !== "stopped")]
    .slice(0, NAMED)
    .map(explain);
  const more = told.length - first.length;
  const lines = [
    ...first.map(formatVerdict),
    ...(more > 0 ? [`${count(more, "more route")}: ovn-ic route list --zone ${printable(zone)}`] : []),
    ...new Set(first.flatMap(nextSteps)),
  ];
  const isUnknown = told.some(({ verdict }) => verdict === "undetermined");
  const status = stopped.length > 0 ? EXIT.never : isUnknown ? EXIT.unknown : EXIT.fine;
  return { said: lines.join("\n"), status };
}
