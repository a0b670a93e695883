// What ovn-trace(8) says of the same packets: it follows the flows that ovn-northd(8) has made of the rows.

import { execFile } from "node:child_process";
import type { TraceResult, ZoneSegment } from "#core/trace/index";
import type { DatabaseEndpoint } from "../shared/databases/config-file.ts";
import { CommandError } from "../shared/index.ts";

/** What becomes of one packet in one zone, by ovn-trace(8) and by us. */
export interface OvnTraceComparison {
  readonly zone: string;
  /** What was asked, as it can be typed. */
  readonly argv: readonly string[];
  /** Ports by which it may get out of the zone, or arrive; null: it is dropped. */
  readonly expected: readonly (string | null)[];
  /** By which it does; none: it is dropped. */
  readonly found: readonly string[];
  readonly agrees: boolean;
}

/** So many packets are compared: a load balancer can make a lot of them. */
const MAX_COMPARED_PACKETS = 20;

interface OvnTraceOptions {
  /** Where a zone's southbound database is; null if nobody said. */
  readonly findSbEndpoint: (zone: string) => DatabaseEndpoint | null;
  /** Milliseconds for each packet: all flows of the zone are read anew. */
  readonly timeout: number;
}

/** @throws CommandError if there is no ovn-trace, or it can't tell */
export async function compareWithOvnTrace(
  found: TraceResult,
  { findSbEndpoint, timeout }: OvnTraceOptions,
): Promise<OvnTraceComparison[]> {
  const compared: OvnTraceComparison[] = [];
  for (const segments of groupByPacket(found).slice(0, MAX_COMPARED_PACKETS)) {
    const [{ zone, microflow, isReply }] = segments;
    const endpoint = findSbEndpoint(zone);
    if (endpoint === null) continue;
    // Each time that a flow asks for the state of its connection, the next one of these is the answer.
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

/** What becomes of each packet, on all ways that it can take; without those of which somebody can't tell. */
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
        reject(new CommandError("--ovn-trace: there is no ovn-trace here (Debian: package ovn-common)"));
      else reject(new CommandError(`ovn-trace: ${stderr.trim() || "no answer in time"}`));
    });
  });
}

/**
 * The ports that `--minimal` says the packet itself goes to, rather than another one that is made of it: a
 * question for a MAC, a refusal.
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
