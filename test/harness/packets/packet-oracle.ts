/**
 * Sends real packets through real ovn-controller and ovs-vswitchd processes, and reports what each end saw.
 *
 * The oracle simulates the hosts and the physical networks by forwarding each frame from one chassis to the
 * next. A packet therefore counts as lost once no frames remain to be forwarded. No timeout is involved.
 *
 * Hosts have static neighbor tables and do not answer ARP or ND. The oracle does not wait for packets that
 * ovn-controller generates. Give each next hop a switch port or a Static_MAC_Binding. BFD packets are
 * forwarded only while the oracle sends a flow or waits for a change, so a port with several gateway chassis
 * needs `bfdToleranceCommand`.
 */
import { isIPv4 } from "node:net";
import { isDeepStrictEqual } from "node:util";
import { groupByKeys } from "#core/util/group-by";
import type { SandboxOptions } from "#sandbox/index";
import { findInstallation } from "#sandbox/installation";
import { DatabaseClients } from "../databases/database-clients.ts";
import { getSandboxRemotes } from "../databases/names.ts";
import type { ControllerImplementation, Lab } from "../lab/lab.ts";
import { startLab } from "../lab/releases.ts";
import type { OvnRelease } from "../programs/ovn-releases.ts";
import { ensureOvnRoot } from "../programs/ovn-releases.ts";
import { waitUntil } from "../wait.ts";
import type { ChassisSettings } from "./dummy-chassis.ts";
import { DummyChassis, UNDERLAY_PORT, UPLINK_PORT } from "./dummy-chassis.ts";
import type { FlowProtocol, PacketHeader, Segment } from "./frames.ts";
import { decodeFrame, encodeFrame, getDestinationMac, reverseHeader } from "./frames.ts";

/** A VM, or a host on the physical uplink network of a zone. */
export interface PacketHost {
  /** The name of the host. For a VM, this is the name of its logical switch port. */
  readonly name: string;
  readonly zone: string;
  /** The chassis of a VM, `ZONE-gw1` or `ZONE-gw2`; null for a host on the uplink network. */
  readonly chassis: string | null;
  readonly mac: string;
  /** The addresses, in canonical form and without prefix lengths. */
  readonly addresses: readonly string[];
  /** The addresses at which the host is a next hop. It replies to packets for them, but starts no flow from them. */
  readonly nexthops?: readonly string[];
  /**
   * The MAC of the default gateway. Hosts reach each other directly if they have the same gateway, even in
   * different zones.
   */
  readonly gatewayMac: string;
  /** Separates the hosts of two networks whose gateways have the same MAC. Default: none. */
  readonly network?: string;
}

/** Lists the addresses for which a host accepts packets. */
export function listOwnAddresses({ addresses, nexthops = [] }: PacketHost): string[] {
  return [...addresses, ...nexthops];
}

export interface PacketDeployment {
  readonly zones: readonly string[];
  /** The encapsulations of each zone's chassis, such as `geneve,vxlan`. The default is `geneve`. */
  readonly encapsulations?: Readonly<Record<string, string>>;
  /** The settings of individual chassis, by name. They take precedence over `encapsulations`. */
  readonly chassisSettings?: Readonly<Record<string, ChassisSettings>>;
  /** Commands for `Lab.run`. The controllers become idle after each step. */
  readonly steps: readonly (readonly string[])[];
  readonly hosts: readonly PacketHost[];
  /** The controller of all zones, or a function that returns a zone's controller or null. Default: this project's. */
  readonly controller?: ControllerImplementation | ((zone: string) => ControllerImplementation | null);
}

export interface PacketFlow {
  /** The name of the client host. */
  readonly from: string;
  /** The address that the client contacts. */
  readonly to: string;
  readonly protocol: FlowProtocol;
  /** The destination port for TCP and UDP. Every host listens on every port. */
  readonly port?: number;
  /** The client port, or the ICMP identifier. It affects the choice among ECMP routes. The default is a new port. */
  readonly sourcePort?: number;
}

export interface FlowOutcome {
  /**
   * Whether the flow worked. A flow works if every packet arrives and every reply comes from the address and
   * port that the client contacted.
   */
  readonly works: boolean;
  /** The name of the first packet that was lost or did not match the connection. An example is `SYN-ACK`. */
  readonly failedAt: string | null;
  /** The first packet as the client sent it. */
  readonly sent: PacketHeader;
  /** The first packet as the server saw it; null if no host received the packet. */
  readonly request: (PacketHeader & { readonly host: string }) | null;
  /** The first reply as the client saw it; null if no reply arrived. */
  readonly reply: PacketHeader | null;
}

export interface SinglePacket {
  readonly sender: PacketHost;
  readonly header: PacketHeader;
  readonly segment: Segment;
}

/** A packet as a host received it. */
export interface PacketArrival {
  readonly host: PacketHost;
  readonly header: PacketHeader;
}

interface Delivery {
  readonly host: PacketHost;
  readonly frame: Buffer;
  /** Whether the frame is addressed to the host's MAC. */
  readonly isAccepted: boolean;
}

const CHASSIS_PER_ZONE = 2;
const FIRST_CLIENT_PORT = 20_000;
const CLIENT_PORT_COUNT = 40_000;
/**
 * The maximum number of frames that one packet can produce. In a routing loop, the TTL expires long before
 * this limit is reached.
 */
const MAX_FRAMES = 2000;
const [SYN, PSH, ACK] = [0x02, 0x08, 0x10];

/** The error for a packet that produces more frames than the oracle forwards. */
export class EndlessForwardingError extends Error {}

export class PacketOracle {
  readonly lab: Lab;
  readonly #databases: DatabaseClients;
  readonly #allChassis: readonly DummyChassis[];
  /** The chassis of the zones in the current deployment. */
  #chassis: readonly DummyChassis[] = [];
  #hosts: readonly PacketHost[] = [];
  #flowCount = 0;

  private constructor(lab: Lab) {
    this.lab = lab;
    this.#databases = new DatabaseClients(getSandboxRemotes(lab.sandbox));
    this.#allChassis = [...lab.sandbox.azs.values()].flatMap((zone, z) =>
      Array.from(
        { length: CHASSIS_PER_ZONE },
        (_, i) => new DummyChassis(`${zone.name}-gw${i + 1}`, zone, z * CHASSIS_PER_ZONE + i + 1),
      ),
    );
  }

  /** Starts a lab in which each zone has the interconnection gateways `ZONE-gw1` and `ZONE-gw2`. */
  static async start(
    release: OvnRelease,
    zones?: readonly string[],
    options?: SandboxOptions,
  ): Promise<PacketOracle> {
    const installation = findInstallation(ensureOvnRoot(release));
    const oracle = new PacketOracle(await startLab(release, zones, options));
    const started = await Promise.allSettled(
      oracle.#allChassis.map((chassis) => chassis.start(installation)),
    );
    const failure = started.find((result) => result.status === "rejected");
    if (failure === undefined) return oracle;
    await oracle.stop();
    throw failure.reason;
  }

  async stop(): Promise<void> {
    await Promise.all([this.#databases.close(), ...this.#allChassis.map((chassis) => chassis.stop())]);
    await this.lab.stop();
  }

  /** @throws Error if the chassis does not exist. */
  getChassis(name: string): DummyChassis {
    const chassis = this.#allChassis.find((candidate) => candidate.name === name);
    if (chassis === undefined) throw new Error(`no chassis ${name}`);
    return chassis;
  }

  /**
   * Replaces the current deployment, and waits until the chassis forward packets according to the new
   * deployment.
   */
  async deploy(deployment: PacketDeployment): Promise<void> {
    const { zones, steps, hosts, controller = "ovn-ic-tools" } = deployment;
    this.#chassis = this.#allChassis.filter(({ zone }) => zones.includes(zone.name));
    this.#hosts = hosts;
    await this.configureChassis(deployment);
    await this.lab.reset(zones);
    for (const chassis of this.#chassis) if (chassis.isControllerKilled) await chassis.startController();
    await this.#waitForChassis(this.#chassis);
    await this.lab.startControllers(typeof controller === "function" ? controller : () => controller);
    for (const commands of steps) {
      await this.lab.run(commands);
      await this.lab.settle();
    }
    await this.#settle();
  }

  /** Applies the chassis settings and the VM ports of a deployment. Call `change` to wait for the effect. */
  async configureChassis({ encapsulations, chassisSettings, hosts }: PacketDeployment): Promise<void> {
    await Promise.all(
      this.#chassis.map((node) =>
        node.configure(
          { "ovn-encap-type": encapsulations?.[node.zone.name] ?? "geneve", ...chassisSettings?.[node.name] },
          hosts.filter(({ chassis }) => chassis === node.name).map(({ name }) => name),
        ),
      ),
    );
  }

  /**
   * Changes the current deployment by passing commands to `Lab.run`, and waits until the change takes effect.
   */
  async change(commands: readonly string[]): Promise<void> {
    await this.lab.run(commands);
    await this.#settle();
  }

  /**
   * Sends a flow. A TCP flow is a handshake and one data segment in each direction. A
   * UDP or ICMP echo flow is a request and its reply. Await each flow before sending the next.
   */
  async send(flow: PacketFlow): Promise<FlowOutcome> {
    const exchange = this.#exchangeSegments(flow);
    let step = exchange.next();
    while (!step.done) step = exchange.next(await this.#transmit([step.value]));
    return step.value;
  }

  /** Like `send`, but sends the packets of many flows at once. The source ports must be unique. */
  async sendAll(flows: readonly PacketFlow[]): Promise<FlowOutcome[]> {
    const exchanges = flows.map((flow) => this.#exchangeSegments(flow));
    let steps = exchanges.map((exchange) => exchange.next());
    while (steps.some(({ done }) => !done)) {
      const deliveries = await this.#transmit(steps.flatMap((step) => (step.done ? [] : step.value)));
      steps = steps.map((step, i) => (step.done ? step : (exchanges[i]?.next(deliveries) ?? step)));
    }
    return steps.flatMap((step) => (step.done ? step.value : []));
  }

  /** Yields each packet of a flow. The caller transmits the packet, and passes the deliveries back. */
  *#exchangeSegments(flow: PacketFlow): Generator<SinglePacket, FlowOutcome, Delivery[]> {
    const { from, to, protocol, port = 0 } = flow;
    const client = this.#hosts.find(({ name }) => name === from);
    const source = client?.addresses.find((address) => isIPv4(address) === isIPv4(to));
    if (client === undefined || source === undefined)
      throw new Error(`no host ${from} that can send to ${to}`);
    const sourcePort = flow.sourcePort ?? FIRST_CLIENT_PORT + (this.#flowCount++ % CLIENT_PORT_COUNT);
    const sent = {
      source,
      sourcePort,
      destination: to,
      destinationPort: protocol === "icmp" ? sourcePort : port,
    };
    let server: { readonly host: PacketHost; readonly header: PacketHeader } | undefined;
    let reply: PacketHeader | null = null;
    let deliveries: Delivery[] = [];
    const finish = (failedAt: string | null): FlowOutcome => {
      const request = server === undefined ? null : { ...server.header, host: server.host.name };
      return { works: failedAt === null, failedAt, sent, request, reply };
    };
    for (const [name, segment] of listSegments(protocol, sourcePort)) {
      if (segment.isReply) {
        // If no server received the request, only a router can reply. In that case, the reply has already
        // been delivered.
        if (server !== undefined)
          deliveries = yield { sender: server.host, header: reverseHeader(server.header), segment };
        const header = findReceiver(deliveries, segment, client)?.header ?? null;
        reply ??= header;
        if (server === undefined && header === null) return finish(protocol === "tcp" ? "SYN" : "request");
        if (!isDeepStrictEqual(header, reverseHeader(sent))) return finish(name);
      } else {
        deliveries = yield { sender: client, header: sent, segment };
        const receiver = findReceiver(deliveries, segment, server?.host);
        server ??= receiver;
        if (!isDeepStrictEqual(receiver, server)) return finish(name);
      }
    }
    return finish(null);
  }

  /**
   * Sends single packets at once, and returns the arrivals of each. A host receives every frame for its MAC, as a
   * next hop does. The payloads must be unique, and have the same length.
   */
  async sendBatch(packets: readonly SinglePacket[]): Promise<PacketArrival[][]> {
    const length = packets[0]?.segment.payload.length ?? 0;
    const deliveries = groupByKeys(await this.#transmit(packets), ({ frame, isAccepted }) =>
      isAccepted ? [frame.subarray(-length).toString()] : [],
    );
    return packets.map(({ segment }) =>
      (deliveries.get(segment.payload) ?? []).flatMap(({ host, frame }) => {
        const header = decodeFrame(frame, segment);
        return header === null ? [] : [{ host, header }];
      }),
    );
  }

  /** Discards the tracked connections, so that no later packet counts as a reply to an earlier one. */
  async resetConnections(): Promise<void> {
    await Promise.all(this.#chassis.map((chassis) => chassis.resetDatapath()));
  }

  /**
   * Sends packets from their hosts and forwards the resulting frames between chassis. Returns the frames that are
   * delivered to hosts.
   */
  async #transmit(packets: readonly SinglePacket[]): Promise<Delivery[]> {
    const deliveries: Delivery[] = [];
    const queue: { chassis: DummyChassis; port: string; frame: Buffer }[] = [];
    const enqueue = (port: string, frame: Buffer, receives: (chassis: DummyChassis) => boolean) =>
      queue.push(...this.#chassis.filter(receives).map((chassis) => ({ chassis, port, frame })));
    const deliver = (frame: Buffer, receives: (host: PacketHost) => boolean) => {
      const mac = getDestinationMac(frame);
      for (const host of this.#hosts.filter(receives))
        deliveries.push({ host, frame, isAccepted: host.mac === mac });
    };
    const floodUplink = (frame: Buffer, zone: string, origin?: DummyChassis) => {
      enqueue(UPLINK_PORT, frame, (chassis) => chassis.zone.name === zone && chassis !== origin);
      deliver(frame, (host) => host.zone === zone && host.chassis === null);
    };
    for (const { sender, header, segment } of packets) {
      const neighbor = this.#hosts.find(
        (host) =>
          host.gatewayMac === sender.gatewayMac &&
          host.network === sender.network &&
          listOwnAddresses(host).includes(header.destination),
      );
      const first = encodeFrame(sender.mac, neighbor?.mac ?? sender.gatewayMac, header, segment);
      if (sender.chassis === null) floodUplink(first, sender.zone);
      else enqueue(sender.name, first, ({ name }) => name === sender.chassis);
    }
    let frameCount = 0;
    while (queue.length > 0) {
      frameCount += queue.length;
      if (frameCount > MAX_FRAMES * packets.length)
        throw new EndlessForwardingError(`a packet from ${packets[0]?.sender.name} is forwarded endlessly`);
      for (const [chassis, frames] of groupByKeys(queue.splice(0), (queued) => [queued.chassis])) {
        for (const { port, frame } of await chassis.receive(frames)) {
          if (port === UNDERLAY_PORT) enqueue(port, frame, ({ mac }) => mac === getDestinationMac(frame));
          else if (port === UPLINK_PORT) floodUplink(frame, chassis.zone.name, chassis);
          else deliver(frame, (host) => host.name === port && host.chassis === chassis.name);
        }
      }
    }
    // When a switch sends a packet back to the sender, the switch learns an OpenFlow flow for the reply. For
    // a short time, cached datapath flows may still be used instead of the new flow.
    const senders = new Set(packets.map(({ sender }) => sender));
    const hairpinDeliveries = deliveries.filter(({ host }) => senders.has(host));
    const hairpins = new Set(hairpinDeliveries.map(({ host }) => host.chassis));
    await Promise.all(
      this.#chassis.filter(({ name }) => hairpins.has(name)).map((chassis) => chassis.purgeDatapathFlows()),
    );
    return deliveries;
  }

  /**
   * Waits until the chassis of `zones` forward packets according to the current NB contents, without waiting
   * for the interconnection controllers. A chassis whose ovn-controller was killed is skipped.
   *
   * @param options.recompute false keeps the flows that ovn-controller has computed incrementally, even outdated ones
   */
  async waitForFlows(zones: readonly string[], { recompute = true } = {}): Promise<void> {
    await this.#settle(
      this.#chassis.filter((chassis) => zones.includes(chassis.zone.name) && !chassis.isControllerKilled),
      async () => {},
      recompute,
    );
  }

  /**
   * Waits for northd, the controllers and the chassis in turn, and repeats until the OpenFlow flows stop
   * changing.
   */
  async #settle(
    chassis = this.#chassis,
    waitForControllers = () => this.lab.settle(),
    recompute = true,
  ): Promise<void> {
    let before: ReadonlySet<string>[] = [];
    await Promise.all(this.#chassis.map((node) => node.setNeighbors(this.#chassis)));
    await waitUntil(async () => {
      await waitForControllers();
      await Promise.all(chassis.map((node) => node.waitForSwitch()));
      if (recompute) await Promise.all(chassis.map((node) => node.recompute()));
      await this.#waitForChassis(chassis);
      await waitUntil(() => this.#exchangeBfdPackets(), "the BFD sessions are up");
      const flows = await Promise.all(chassis.map((node) => node.dumpFlows()));
      const isStable = isDeepStrictEqual(flows, before);
      before = flows;
      return isStable;
    }, "the OpenFlow flows stop changing");
    await this.resetConnections();
  }

  /** Forwards the last tunnel frame of each chassis to each peer. Returns whether all BFD sessions are up. */
  async #exchangeBfdPackets(): Promise<boolean> {
    for (const sender of this.#chassis) {
      const frames = sender.takeUnderlayFrames();
      for (const receiver of this.#chassis) {
        const frame = frames.findLast((candidate) => getDestinationMac(candidate) === receiver.mac);
        if (frame !== undefined) await receiver.inject(UNDERLAY_PORT, frame);
      }
    }
    return (await Promise.all(this.#chassis.map((chassis) => chassis.areBfdSessionsUp()))).every(Boolean);
  }

  /** Waits until each chassis is registered and has installed the flows for the current NB contents. */
  async #waitForChassis(chassis: readonly DummyChassis[]): Promise<void> {
    await this.lab.waitForNorthd([...new Set(chassis.map(({ zone }) => zone.name))]);
    await Promise.all(
      chassis.map(async ({ name, zone }) => {
        const [global] = await this.#databases.select(`${zone.name}.sb`, "SB_Global");
        await waitUntil(async () => {
          const rows = await this.#databases.select(`${zone.name}.sb`, "Chassis_Private");
          return rows.some((row) => row.name === name && Number(row.nb_cfg) >= Number(global?.nb_cfg));
        }, `ovn-controller on ${name} has installed its flows`);
      }),
    );
  }
}

/** Finds the host that accepts a segment. If `only` is given, other hosts are ignored. */
function findReceiver(deliveries: readonly Delivery[], segment: Segment, only?: PacketHost) {
  for (const { host, frame, isAccepted } of deliveries) {
    if (!isAccepted || host !== (only ?? host)) continue;
    const header = decodeFrame(frame, segment);
    if (header !== null && listOwnAddresses(host).includes(header.destination)) return { host, header };
  }
  return undefined;
}

/**
 * Lists the packets in a flow, each with a name. `id` distinguishes these packets from those in other flows.
 */
function listSegments(protocol: FlowProtocol, id: number): [string, Segment][] {
  const payload = `flow ${id}`;
  if (protocol !== "tcp") {
    return [
      ["request", { protocol, isReply: false, payload }],
      // An echo reply repeats the request's payload. A UDP reply has a different payload, so that a looped
      // request is not mistaken for the reply.
      ["reply", { protocol, isReply: true, payload: protocol === "udp" ? `re: ${payload}` : payload }],
    ];
  }
  const [client, server] = [id * 1000, id * 2000];
  const segment = (isReply: boolean, flags: number, sequence: number, acknowledgment: number): Segment => ({
    protocol,
    isReply,
    payload: flags & PSH ? payload : "",
    tcp: { flags, sequence, acknowledgment },
  });
  return [
    ["SYN", segment(false, SYN, client, 0)],
    ["SYN-ACK", segment(true, SYN | ACK, server, client + 1)],
    ["ACK", segment(false, ACK, client + 1, server + 1)],
    ["request data", segment(false, PSH | ACK, client + 1, server + 1)],
    ["reply data", segment(true, PSH | ACK, server + 1, client + 1 + payload.length)],
  ];
}
