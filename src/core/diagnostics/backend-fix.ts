/** Backends of load balancers that are in other zones. */
import type { ZoneView } from "../model/index.ts";
import type { ServiceMonitor } from "../schema/sb.ts";
import { quoteCtlValue } from "./fixes.ts";

/**
 * What ovn-nbctl is told so that a load balancer knows its backend in another zone.
 *
 * @returns null if no load balancer has the backend
 */
export function buildBackendZoneArgs(
  { nb }: ZoneView,
  monitor: ServiceMonitor,
  zone: string,
): string[] | null {
  const { ip, port, logical_port: logicalPort, src_ip: source } = monitor;
  const loadBalancer = [...nb.Load_Balancer].find(({ vips }) =>
    [...vips.values()].some((backends) => backends.split(",").includes(`${ip}:${port}`)),
  );
  if (loadBalancer === undefined) return null;
  const mapping = `ip_port_mappings:${quoteCtlValue(ip)}=${quoteCtlValue(`${logicalPort}:${source}:${zone}`)}`;
  return ["set", "Load_Balancer", loadBalancer._uuid, mapping];
}
