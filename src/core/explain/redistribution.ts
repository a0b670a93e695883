/** Whether what a router has learned from another zone leaves it again by a routing protocol, as BGP. */
import type { ZoneView } from "../model/index.ts";
import { isLearnedRoute, isTrue, STATIC_ROUTES_BY_NETWORK } from "../model/index.ts";
import type { LogicalRouter } from "../schema/nb.ts";
import { detectNorthdRelease } from "./northd-release.ts";

/** How a router redistributes a learned route into a dynamic routing protocol. */
export interface Redistribution {
  /** The word of `dynamic-routing-redistribute` that such a route leaves by. */
  readonly token: "connected" | "static" | "hub-spoke";
  /** The router's ports that announce it; none if that word is not among theirs. */
  readonly ports: readonly string[];
}

/** null if the router speaks no such protocol, or has learned nothing. */
export function findRedistribution(
  view: ZoneView,
  router: LogicalRouter,
  network: string,
): Redistribution | null {
  const option = "dynamic-routing-redistribute";
  if (!isTrue(router.options.get("dynamic-routing"))) return null;
  const learned = STATIC_ROUTES_BY_NETWORK.find(view, router, network).find(isLearnedRoute);
  if (learned === undefined) return null;
  const token = getRedistributeToken(learned.options.get("origin"), detectNorthdRelease(view).release);
  const ports = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .filter(({ options }) =>
      (options.get(option) ?? router.options.get(option) ?? "")
        .split(",")
        .some((word) => word.trim() === token),
    );
  return { token, ports: ports.map(({ name }) => name).sort() };
}

/** An origin that northd doesn't know counts as static. */
function getRedistributeToken(origin: string | undefined, release: string): Redistribution["token"] {
  if (origin === "connected") return "connected";
  return origin === "connected-dynamic" && release >= "26.09" ? "hub-spoke" : "static";
}
