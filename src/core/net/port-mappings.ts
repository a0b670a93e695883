/** Parses the values of Load_Balancer.ip_port_mappings (ovn-nb(5)). */

/** The parts of `PORT:SOURCE[:PROTOCOL:NUMBER][:ZONE]`. An IPv6 source keeps its brackets. */
export interface PortMapping {
  readonly logicalPort: string;
  /** The text without the zone. */
  readonly withoutZone: string;
  /** The protocol and the port of the probes; null where they are those of the backend. */
  readonly probeProtocol: string | null;
  readonly probePort: number | null;
}

const PORT_MAPPING = /^(([^:]+):(?:\[[^\]]*\]|[^:]+)(?::(tcp|udp|):(\d*))?)(?::.*)?$/;
const PORT_MAPPING_WITHOUT_PROBE = /^(([^:]+):(?:\[[^\]]*\]|[^:]+))(?::.*)?$/;

/**
 * Parses a mapping. Returns null if it lacks a port or a source.
 *
 * @param hasProbeFields whether ovn-northd reads the protocol and the number. Otherwise, they are part of the zone.
 * @example parsePortMapping("vm1:10.0.1.254::8081:az2", true)?.probePort; // 8081
 */
export function parsePortMapping(text: string, hasProbeFields: boolean): PortMapping | null {
  const pattern = hasProbeFields ? PORT_MAPPING : PORT_MAPPING_WITHOUT_PROBE;
  const [, withoutZone, logicalPort, protocol, port] = pattern.exec(text) ?? [];
  if (withoutZone === undefined || logicalPort === undefined) return null;
  return { logicalPort, withoutZone, probeProtocol: protocol || null, probePort: Number(port) || null };
}
