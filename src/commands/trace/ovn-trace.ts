// Cross-checks a trace with ovn-trace(8), which follows the logical flows that ovn-northd(8) generated.

import { execFile } from "node:child_process";
import type { TraceResult, ZoneSegment } from "#core/trace/index";
import type { DatabaseEndpoint } from "../shared/databases/config-file.ts";
import { CommandError } from "../shared/index.ts";

/** The predicted result and the result of ovn-trace(8) for one packet in one zone. */
export interface OvnTraceComparison {
  readonly zone: string;
  /** The ovn-trace command line. */
  readonly argv: readonly string[];
  /** The predicted output ports. null means that the packet is dropped. */
  readonly expected: readonly (string | null)[];
  /** The output ports that ovn-trace reports. Empty if the packet is dropped. */
  readonly found: readonly string[];
  readonly agrees: boolean;
}

/**
 * Maximum number of packets to compare with ovn-trace. The limit is needed because a load balancer can
 * produce many distinct packets.
 */
const MAX_COMPARED_PACKETS = 20;

interface OvnTraceOptions {
  /** Returns a zone's SB endpoint, or null if it is not configured. */
  readonly findSbEndpoint: (zone: string) => DatabaseEndpoint | null;
  /**
   * The timeout for each ovn-trace run, in milliseconds. There is one run per packet, and each run reads all
   * logical flows of the zone.
   */
  readonly timeout: number;
}

/**
 * Runs ovn-trace on the traced packets.
 *
 * @throws CommandError if ovn-trace is not installed, fails or times out
 */
export async function compareWithOvnTrace(
  found: TraceResult,
  { findSbEndpoint, timeout }: OvnTraceOptions,
): Promise<OvnTraceComparison[]> {
  const compared: OvnTraceComparison[] = [];
  for (const segments of groupByPacket(found).slice(0, MAX_COMPARED_PACKETS)) {
    const [{ zone, microflow, isReply }] = segments;
    const endpoint = findSbEndpoint(zone);
    if (endpoint === null) continue;
    // Each connection tracking lookup consumes one --ct option.
    const states = Array.from({ length: 8 }, () => (isReply ? "--ct=est,rpl" : "--ct=new"));
    const server = [`--db=${endpoint.remotes}`, "--no-leader-only", ...formatTlsArguments(endpoint)];
    const argv = ["ovn-trace", "--minimal", ...server, ...states, microflow];
    const ports = parseOutputPorts(await execOvnTrace(argv, timeout));
    const expected = [...new Set(segments.map(({ port }) => port))];
    const agrees =
      ports.length === 0 ? expected.includes(null) : ports.every((candidate) => expected.includes(candidate));
    compared.push({ zone, argv, expected, found: ports, agrees });
  }
  return compared;
}

type ZoneTraversals = readonly [ZoneSegment, ...ZoneSegment[]];

/** Groups the segments of all paths by packet. Omits packets whose result is uncertain. */
function groupByPacket({ forward, return: back }: TraceResult): ZoneTraversals[] {
  const packets = new Map<string, ZoneTraversals>();
  for (const { segments } of [...forward.paths, ...back.paths])
    for (const segment of segments) {
      const key = `${segment.zone} ${segment.isReply} ${segment.microflow}`;
      const known = packets.get(key);
      packets.set(key, known === undefined ? [segment] : [...known, segment]);
    }
  return [...packets.values()].filter((segments) => segments.every(({ certain }) => certain));
}

function formatTlsArguments({ tls: { privateKey, certificate, caCert } }: DatabaseEndpoint): string[] {
  const files = { "private-key": privateKey, certificate, "ca-cert": caCert };
  return Object.entries(files).flatMap(([name, file]) => (file === undefined ? [] : [`--${name}=${file}`]));
}

function execOvnTrace([program = "", ...args]: readonly string[], timeout: number): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(program, args, { timeout, encoding: "utf8", maxBuffer: 2 ** 26 }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else if (error.code === "ENOENT")
        reject(new CommandError("--ovn-trace: ovn-trace not found (Debian package: ovn-common)"));
      else reject(new CommandError(`ovn-trace: ${stderr.trim() || "timed out"}`));
    });
  });
}

/**
 * Parses the packet's output ports from `ovn-trace --minimal`. Ignores generated packets, such as ARP
 * requests and reject replies.
 */
export function parseOutputPorts(text: string): string[] {
  const blocks: string[] = [];
  const ports: string[] = [];
  for (const line of text.split("\n").map((candidate) => candidate.trim())) {
    const [, port] = /^output\("(.*)"\);$/.exec(line) ?? [];
    if (port !== undefined && blocks.every((candidate) => candidate.startsWith("ct_"))) ports.push(port);
    if (line.endsWith("{")) blocks.push(line);
    if (line.startsWith("}")) blocks.pop();
  }
  return ports;
}
