/** Builds the results of the reachability analysis without a deployment. */
import type { PathCause, PathCrossing, PathGroup, PathNetwork, PathSet } from "#analysis/paths/paths";

/** Parses `ZONE/ROUTER PREFIX`, or `ZONE PREFIX` for a network without a known router. */
export function parseNetwork(text: string): PathNetwork {
  const [owner = "", prefix = ""] = text.split(" ");
  const [zone = "", router = null] = owner.split("/");
  return { zone, router, prefix };
}

/** Parses `NETWORK, ... > NETWORK, ...`. */
export function parsePaths(text: string): PathSet {
  const [sources = [], destinations = []] = text.split(" > ").map((end) => end.split(", ").map(parseNetwork));
  return { sources, destinations };
}

/** The inverse of `parsePaths`. */
export function formatPathSet({ sources, destinations }: PathSet): string {
  const format = ({ zone, router, prefix }: PathNetwork) =>
    `${router ? `${zone}/${router}` : zone} ${prefix}`;
  return [sources, destinations].map((end) => end.map(format).join(", ")).join(" > ");
}

export function createCause(
  verdict: PathCause["verdict"],
  cause: PathCause["cause"] = "no-neighbor",
  text: string = cause,
): PathCause {
  return { verdict, cause, zone: "az1", text, trace: [] };
}

/** Returns a crossing from az1 to az2. */
export function createCrossing(transit: string, gateway = "gw1"): PathCrossing {
  return {
    transit,
    from: { zone: "az1", port: `${transit}-az1`, gateway },
    to: { zone: "az2", port: `${transit}-az2`, gateway: "gw2" },
  };
}

export function createGroup(paths: string, verdict: PathGroup["verdict"], ...causes: PathCause[]): PathGroup {
  return { ...parsePaths(paths), transits: ["ts1"], verdict, causes, crossings: [] };
}
