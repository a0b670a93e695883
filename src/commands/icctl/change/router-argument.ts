import { readRemoteVariable } from "#core/util/default-remotes";
import type { RouterLink } from "#operations/attach/router-spec";
import type { ChangeSession } from "#operations/pipeline/index";

/** Parses `[ZONE/]ROUTER`. Without a zone, the zone whose NB is `$OVN_NB_DB` is preferred. */
export function parseRouterArgument(
  session: ChangeSession,
  text: string,
): Pick<RouterLink, "zone" | "router"> {
  const [, zone, router = ""] = /^(?:([^/]+)\/)?(.+)$/.exec(text) ?? [];
  const remotes = readRemoteVariable("nb", process.env) ?? "";
  const isCurrent = (name: string) => session.getZoneEndpoints(name)?.nb?.remotes === remotes;
  return { zone: zone ?? [...session.deployment().zones.keys()].find(isCurrent), router };
}
