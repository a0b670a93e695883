/** Determines which flows work, by joining the traces of the zones that a packet crosses. */
import type { DeployedZone, Deployment } from "./deployment.ts";
import type { Packet } from "./zone-tracer.ts";
import { ZoneTracer } from "./zone-tracer.ts";

/** A host behind the uplink. */
const EXTERNAL_HOST = "198.18.0.1";
/** A packet that crosses more than this number of zones is in a routing loop. */
const MAX_LEGS = 4;

/** Traffic in one direction between two VMs, or between a VM and the uplink. */
export interface Flow {
  readonly name: string;
  readonly from: DeployedZone;
  readonly to: DeployedZone;
  readonly packet: Packet;
  /** The port at which the packet must arrive, and the packet's destination address at that port. */
  readonly target: { readonly port: string; readonly address: string };
}

/** The part of a path that lies in one zone. */
export interface Leg {
  /** The ID of the zone. */
  readonly zone: string;
  readonly inport: string;
  readonly outport: string | null;
  /** The addresses that NAT replaces in this zone, and their replacements. */
  readonly translated: readonly string[];
  /** The transit switch through which the packet leaves the zone, and the zone's port on that switch. */
  readonly exit: { readonly transitSwitch: string; readonly port: string | null } | null;
}

export interface FlowPath {
  readonly legs: readonly Leg[];
  /** The packet's source address on arrival, or null if the packet is lost. */
  readonly arrivesFrom: string | null;
}

/** Lists the flows between all VMs, from each VM to its uplink, and from the uplink to each floating IP. */
export function listFlows(zones: readonly DeployedZone[]): Flow[] {
  return zones.flatMap((from) => {
    const { vm, uplink } = from;
    const [vmAddress = ""] = vm.addresses;
    const createFlow = (
      sender: typeof vm | typeof uplink,
      source: string,
      destination: string,
      to: DeployedZone,
      target: Flow["target"],
    ): Flow => ({
      name: `${from.id} ${source} to ${destination}`,
      from,
      to,
      packet: {
        inport: sender.name,
        sourceMac: sender.mac,
        destinationMac: sender.routerMac,
        source,
        destination,
      },
      target,
    });
    return [
      createFlow(vm, vmAddress, EXTERNAL_HOST, from, { port: uplink.name, address: EXTERNAL_HOST }),
      // ovn-trace stops at a pinned router's un-SNAT action, so it cannot follow inbound packets through such
      // a router.
      ...(uplink.floatingIp === null || from.setup.pinnedRouter
        ? []
        : [
            createFlow(uplink, EXTERNAL_HOST, uplink.floatingIp, from, { port: vm.name, address: vmAddress }),
          ]),
      ...zones
        .filter((to) => to !== from)
        .flatMap((to) =>
          to.vm.addresses.map((address, family) =>
            createFlow(vm, vm.addresses[family] ?? "", address, to, { port: to.vm.name, address }),
          ),
        ),
    ];
  });
}

/**
 * Returns the source address that the receiver sees on all paths of a flow. Returns null if the flow does not
 * work.
 */
export function getArrivalSource(paths: readonly FlowPath[]): string | null {
  const [source = null, ...others] = new Set(paths.map(({ arrivesFrom }) => arrivesFrom));
  return others.length === 0 ? source : null;
}

export function formatPaths(paths: readonly FlowPath[]): string {
  const formatPath = ({ legs, arrivesFrom }: FlowPath) =>
    [
      ...legs.map(({ zone, outport }) => `${zone} ${outport ?? "drop"}`),
      arrivesFrom === null ? "lost" : `arrives from ${arrivesFrom}`,
    ].join(" > ");
  return paths.map(formatPath).join(" | ");
}

export class FlowTracer {
  readonly #deployment: Deployment;
  readonly #tracers = new Map<string, ZoneTracer>();

  constructor(deployment: Deployment) {
    this.#deployment = deployment;
  }

  /** Returns the paths of each flow. A flow has several paths if a router has ECMP routes. */
  async traceAll(flows: readonly Flow[]): Promise<Map<Flow, FlowPath[]>> {
    await Promise.all(this.#deployment.zones.map(({ id }) => this.#getTracer(id).refresh()));
    const paths = new Map<Flow, FlowPath[]>();
    for (const flow of flows) paths.set(flow, await this.#follow(flow, flow.from.id, flow.packet, []));
    return paths;
  }

  #getTracer(zone: string): ZoneTracer {
    const tracer = this.#tracers.get(zone) ?? new ZoneTracer(this.#deployment, zone);
    this.#tracers.set(zone, tracer);
    return tracer;
  }

  async #follow(flow: Flow, zone: string, packet: Packet, earlier: readonly Leg[]): Promise<FlowPath[]> {
    const tracer = this.#getTracer(zone);
    const paths: FlowPath[][] = [];
    for (const result of await tracer.trace(packet)) {
      const { inport, outport, source, destination } = result;
      const remote = tracer.findRemotePort(outport ?? "");
      const exit = remote && {
        transitSwitch: remote.transitSwitch,
        port: tracer.findSendingPort(outport ?? "", result.sourceMac),
      };
      const translated = (["source", "destination"] as const).flatMap((field) =>
        packet[field] === result[field] ? [] : [packet[field], result[field]],
      );
      const legs = [...earlier, { zone, inport, outport, translated, exit }];
      const next =
        outport !== null && exit?.port && legs.length < MAX_LEGS
          ? this.#findReceiver(tracer, exit.port, outport)
          : undefined;
      const hasArrived =
        zone === flow.to.id && outport === flow.target.port && destination === flow.target.address;
      if (next === undefined) paths.push([{ legs, arrivesFrom: hasArrived ? source : null }]);
      else paths.push(await this.#follow(flow, next, { ...result, inport: exit?.port ?? "" }, legs));
    }
    return paths.flat();
  }

  /**
   * Returns the zone at the far end of the tunnel that leads to a remote port. ovn-trace ignores chassis, so
   * this method makes two checks itself: both ports must have a gateway, and the sender must use the
   * receiver's actual gateway.
   */
  #findReceiver(sender: ZoneTracer, localPort: string, remotePort: string): string | undefined {
    const gateway = sender.findRemotePort(remotePort)?.gateway ?? null;
    if (gateway === null || sender.findGateway(localPort) === null) return undefined;
    return this.#deployment.zones.find(({ id }) => {
      const receiver = this.#getTracer(id);
      return receiver.findGateway(remotePort) === gateway && receiver.findRemotePort(localPort) !== null;
    })?.id;
  }
}
