/** Sends requests and replies between tenants, and records where they arrive. */
import { groupByKeys } from "#core/util/group-by";
import type { PacketHeader, Segment, SegmentProtocol } from "#test/harness/packets/frames";
import { reverseHeader } from "#test/harness/packets/frames";
import type {
  PacketArrival,
  PacketHost,
  PacketOracle,
  SinglePacket,
} from "#test/harness/packets/packet-oracle";
import { CONTROL_VMS } from "./tenant-group.ts";

export interface ProbeService {
  readonly protocol: SegmentProtocol;
  readonly port?: number;
  /** The default is a new port above 1023. */
  readonly sourcePort?: number;
  /** Set for an ICMP echo reply that no request precedes. */
  readonly isUnsolicited?: boolean;
}

/** The requests that clients usually send. */
export const USUAL_SERVICES: readonly ProbeService[] = [
  { protocol: "icmp" },
  { protocol: "tcp", port: 80 },
  { protocol: "tcp", port: 443 },
  { protocol: "udp", port: 53 },
  { protocol: "udp", port: 4000 },
];
export const SERVICES: readonly ProbeService[] = [
  ...USUAL_SERVICES,
  { protocol: "tcp", port: 80, sourcePort: 179 },
  { protocol: "udp", port: 4000, sourcePort: 53 },
  { protocol: "sctp", port: 80 },
  { protocol: "gre" },
  { protocol: "icmp", isUnsolicited: true },
];

export interface Probe {
  readonly sender: PacketHost;
  readonly service: ProbeService;
  readonly header: PacketHeader;
  /** Probes of different rounds do not share tracked connections. */
  readonly round: number;
}

export interface ProbeOutcome extends Probe {
  readonly arrivals: readonly PacketArrival[];
  /** Where the reply of the first receiver arrived; null if no reply was sent. */
  readonly replies: readonly PacketArrival[] | null;
}

/** More than the routers on any path without a loop, and low enough to make a loop cheap. */
const TTL = 12;
const [SYN, ACK] = [0x02, 0x10];
let packetCount = 0;

/** Sends the probes. The receiver replies to each probe for which `needsReply` returns true. */
export async function sendProbes(
  oracle: PacketOracle,
  probes: readonly Probe[],
  needsReply: (probe: Probe) => boolean,
): Promise<ProbeOutcome[]> {
  const outcomes: ProbeOutcome[] = [];
  for (const round of groupByKeys(probes, (probe) => [probe.round]).values()) {
    await oracle.resetConnections();
    const arrivals = await sendWithControl(
      oracle,
      round.map(({ sender, header, service }) => ({
        sender,
        header,
        segment: createSegment(service, false),
      })),
    );
    const answered = round.flatMap((probe, i) => {
      const [first] = arrivals[i] ?? [];
      if (first === undefined || !needsReply(probe)) return [];
      const segment = createSegment(probe.service, true);
      return [{ probe, sender: first.host, header: reverseHeader(first.header), segment }];
    });
    const replyArrivals = await sendWithControl(oracle, answered);
    const replies = new Map(answered.map(({ probe }, i) => [probe, replyArrivals[i]]));
    outcomes.push(
      ...round.map((probe, i) => ({
        ...probe,
        arrivals: arrivals[i] ?? [],
        replies: replies.get(probe) ?? null,
      })),
    );
  }
  return outcomes;
}

/**
 * Sends packets, followed by control packets of every protocol between all chassis.
 *
 * @throws Error if a control packet is lost, because the loss of another packet then does not show a drop
 */
async function sendWithControl(
  oracle: PacketOracle,
  packets: readonly SinglePacket[],
): Promise<PacketArrival[][]> {
  if (packets.length === 0) return [];
  const controls = CONTROL_VMS.flatMap((sender, i) =>
    SERVICES.map((service) => {
      const [source = "", destination = ""] = [sender, CONTROL_VMS.at(i - 1)].map((vm) => vm?.addresses[0]);
      const header = { source, destination, sourcePort: 9, destinationPort: 9 };
      return { sender, header, segment: createSegment(service, false) };
    }),
  );
  const arrivals = await oracle.sendBatch([...packets, ...controls]);
  const lost = controls.find((_, i) => arrivals[packets.length + i]?.length !== 1);
  if (lost !== undefined)
    throw new Error(`a ${lost.segment.protocol} control packet from ${lost.sender.name} did not arrive once`);
  return arrivals.slice(0, packets.length);
}

function createSegment({ protocol, isUnsolicited = false }: ProbeService, isReply: boolean): Segment {
  const payload = `packet ${String(packetCount++).padStart(13, "0")}`;
  const tcp = isReply
    ? { flags: SYN | ACK, sequence: 2000, acknowledgment: 1001 }
    : { flags: SYN, sequence: 1000, acknowledgment: 0 };
  return {
    protocol,
    isReply: isReply || isUnsolicited,
    payload,
    ttl: TTL,
    ...(protocol === "tcp" && { tcp }),
  };
}

/** Returns a text such as `udp 10.1.1.10:53 > 10.2.1.10:4000 from g1t1-vm1 arrived at g1t2-vm1 as ...`. */
export function describeOutcome({ sender, service, header, arrivals, replies }: ProbeOutcome): string {
  const format = (packet: PacketHeader) =>
    `${packet.source}:${packet.sourcePort} > ${packet.destination}:${packet.destinationPort}`;
  const describe = (list: readonly PacketArrival[]) =>
    list.map((arrival) => `arrived at ${arrival.host.name} as ${format(arrival.header)}`).join(" and ") ||
    "was lost";
  const kind = service.isUnsolicited ? "icmp echo reply" : service.protocol;
  const reply = replies === null ? "" : `; the reply ${describe(replies)}`;
  return `${kind} ${format(header)} from ${sender.name} ${describe(arrivals)}${reply}`;
}
