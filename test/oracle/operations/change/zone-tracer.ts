/** Follows packets through one zone with ovn-trace(8). */
import type { JsonRow } from "#test/harness/databases/transact";
import { getSelectedRows, selectAll } from "#test/harness/databases/transact";
import type { UpstreamDaemon } from "#test/harness/lab/upstream-daemon";
import type { Deployment } from "./deployment.ts";
import { findReferencedRow, readKey, readSet } from "./wire-values.ts";

/** An ICMP echo request. */
export interface Packet {
  readonly inport: string;
  readonly sourceMac: string;
  readonly destinationMac: string;
  readonly source: string;
  readonly destination: string;
}

/** A packet as it leaves the zone. `outport` is null if the packet is dropped. */
export interface TracedPacket extends Packet {
  readonly outport: string | null;
}

/** The tables that determine the result of a trace, in addition to Port_Binding. */
const FORWARDING_TABLES = [
  "Logical_Flow",
  "Logical_DP_Group",
  "Multicast_Group",
  "Address_Set",
  "Port_Group",
  "MAC_Binding",
];

/**
 * The maximum number of times to repeat a trace. ovn-trace selects an ECMP route at random, so the trace is
 * repeated until every route has been selected.
 */
const MAX_ECMP_TRACES = 200;

export class ZoneTracer {
  readonly #deployment: Deployment;
  readonly #zone: string;
  #daemon: UpstreamDaemon | null = null;
  #rowVersions = "";
  readonly #results = new Map<string, TracedPacket[]>();
  #ports: readonly JsonRow[] = [];
  #chassis: readonly JsonRow[] = [];
  #datapaths: readonly JsonRow[] = [];

  constructor(deployment: Deployment, zone: string) {
    this.#deployment = deployment;
    this.#zone = zone;
  }

  /** Reads the zone's SB. Earlier results are kept if no relevant row has changed. */
  async refresh(): Promise<void> {
    const results = await this.#deployment.databases.transact(`${this.#zone}.sb`, [
      ...["Port_Binding", "Chassis", "Datapath_Binding"].map(selectAll),
      ...FORWARDING_TABLES.map((table) => ({ op: "select", table, where: [], columns: ["_version"] })),
    ]);
    const [ports = [], chassis = [], datapaths = [], ...others] = results.map(getSelectedRows);
    [this.#ports, this.#chassis, this.#datapaths] = [ports, chassis, datapaths];
    const versions = [ports, ...others]
      .flatMap((rows) => rows.flatMap((row) => readSet(row._version)))
      .sort()
      .join();
    if (versions === this.#rowVersions) return;
    this.#rowVersions = versions;
    this.#results.clear();
    await this.#daemon?.stop();
    this.#daemon = null;
  }

  /** Returns one result for each ECMP route that the packet can take. */
  async trace(packet: Packet): Promise<TracedPacket[]> {
    const microflow = formatMicroflow(packet);
    const known = this.#results.get(microflow);
    if (known !== undefined) return known;
    this.#daemon ??= await this.#deployment.lab.startTracer(this.#zone);
    const outputs = new Set<string>();
    for (let traces = 0, routes = 1; outputs.size < routes; traces++) {
      if (traces === MAX_ECMP_TRACES)
        throw new Error(`ovn-trace did not select all ECMP routes:\n${[...outputs]}`);
      const output = await this.#daemon.run("trace", ["--summary", "--minimal", microflow]);
      routes = /select\((?:values=\()?([^)]*)\)/.exec(output)?.[1]?.split(",").length ?? 1;
      outputs.add(output);
    }
    const results = [...outputs].map((output) => parseTrace(packet, output));
    this.#results.set(microflow, results);
    return results;
  }

  /** Returns the transit switch and the gateway of another zone's port, or null if the port is not remote. */
  findRemotePort(name: string): { readonly transitSwitch: string; readonly gateway: string | null } | null {
    const port = this.#findPort(name);
    if (port?.type !== "remote") return null;
    const datapath = findReferencedRow(this.#datapaths, port.datapath);
    return {
      transitSwitch: readKey(datapath?.external_ids, "name") ?? "",
      gateway: this.#getChassisName(port),
    };
  }

  /**
   * Finds the router port that is connected to a local switch port, and returns the chassis that has claimed
   * the router port.
   */
  findGateway(switchPort: string): string | null {
    const peer = readKey(this.#findPort(switchPort)?.options, "peer") ?? "";
    return this.#getChassisName(this.#findPort(`cr-${peer}`) ?? this.#findPort(peer));
  }

  /**
   * Returns the switch port that a router uses to send packets to `outport`. The router is identified by its
   * MAC address.
   */
  findSendingPort(outport: string, mac: string): string | null {
    const [datapath] = readSet(this.#findPort(outport)?.datapath);
    const sender = this.#ports.find((port) => {
      const peer = this.#findPort(readKey(port.options, "peer") ?? "");
      return readSet(port.datapath)[0] === datapath && readSet(peer?.mac)[0]?.startsWith(mac);
    });
    return sender === undefined ? null : String(sender.logical_port);
  }

  #findPort(name: string): JsonRow | undefined {
    return this.#ports.find((port) => port.logical_port === name);
  }

  #getChassisName(port: JsonRow | undefined): string | null {
    return readSet(findReferencedRow(this.#chassis, port?.chassis)?.name)[0] ?? null;
  }
}

function formatMicroflow({ inport, sourceMac, destinationMac, source, destination }: Packet): string {
  const [ip, echo] = source.includes(":") ? ["ip6", "icmp6.type == 128"] : ["ip4", "icmp4.type == 8"];
  const ethernet = `inport == "${inport}" && eth.src == ${sourceMac} && eth.dst == ${destinationMac}`;
  return `${ethernet} && ${ip}.src == ${source} && ${ip}.dst == ${destination} && ip.ttl == 64 && ${echo}`;
}

function parseTrace(packet: Packet, output: string): TracedPacket {
  const [, minimal] = output.split("# Minimal trace");
  if (minimal === undefined) throw new Error(`unexpected output of ovn-trace: ${output}`);
  const findLast = (pattern: RegExp) => [...minimal.matchAll(pattern)].at(-1)?.[1];
  // If the router generates an ARP request or an ICMP message, the output is not the original packet.
  const isReplaced = /\b(arp|nd_ns|icmp[46](_error)?) \{|<->/.test(minimal);
  return {
    inport: packet.inport,
    outport: isReplaced ? null : (findLast(/output\("([^"]+)"\)/g) ?? null),
    sourceMac: findLast(/eth\.src = ([\da-f:]{17})/g) ?? packet.sourceMac,
    destinationMac: findLast(/eth\.dst = ([\da-f:]{17})/g) ?? packet.destinationMac,
    source: findLast(/ip[46]\.src ?= ?([\da-f.:]+)/g) ?? packet.source,
    destination: findLast(/ip[46]\.dst ?= ?([\da-f.:]+)/g) ?? packet.destination,
  };
}
