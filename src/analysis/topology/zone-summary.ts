import { formatNameList } from "#core/util/summarize-names";
import type { DeploymentStatus, ZoneStatus } from "../status/health.ts";
import { listNextSteps } from "../status/next-steps.ts";
import { listVerdictSubjects, summarizeStatus } from "../status/verdict.ts";
import type { TopologyCause, TopologyZone, TransitDatapath } from "./model.ts";
import { collectFaultFindings } from "./model.ts";

/**
 * Returns the headline and the next steps for a zone and the transit datapaths on which it has ports. The headline
 * names the zone, and the zones with the faults unless it blames the zone itself.
 */
export function summarizeZone(
  status: DeploymentStatus,
  zone: ZoneStatus,
  transits: readonly TransitDatapath[],
  causes: readonly TopologyCause[],
): Pick<TopologyZone, "text" | "nextSteps"> {
  const attached = transits.filter(({ ports }) => ports.some((port) => port.zone === zone.zone));
  const names = new Set(attached.map(({ name }) => name));
  const own = {
    ...status,
    zones: [zone],
    // The counts are those of all zones.
    paths: null,
    transits: status.transits.filter(({ name, transit }) => names.has(transit ?? name)),
    detachedRouters: status.detachedRouters.filter(({ name }) => name.startsWith(`${zone.zone}/`)),
  };
  const affecting = causes.filter(({ affectedZones }) => affectedZones.includes(zone.zone));
  const atFault = affecting.flatMap(({ zones }) => zones);
  const others = status.zones.filter((other) => other !== zone && atFault.includes(other.zone));
  const ofTenants = collectFaultFindings(attached);
  const located = causes.flatMap(({ zones, finding }) => (ofTenants.has(finding) ? zones : []));
  return {
    text: formatHeadline(own, zone, [...new Set([...atFault, ...located])].sort()),
    nextSteps: listNextSteps({ ...own, zones: [zone, ...others] }),
  };
}

function formatHeadline(own: DeploymentStatus, zone: ZoneStatus, faultZones: readonly string[]): string {
  const { state, text } = summarizeStatus(own);
  const isNamed =
    own.ic.state !== "unknown" &&
    (state === "healthy" || state === "peer" || listVerdictSubjects(own).includes(zone));
  const isBlamed = zone.state === "failed" || zone.state === "degraded";
  const blame = `${formatNameList(faultZones)} ${faultZones.length === 1 ? "has a fault" : "have faults"}`;
  const location = isBlamed || faultZones.length === 0 ? "" : ` (${blame})`;
  return `${isNamed ? "" : `${zone.zone}: `}${text}${location}`;
}
