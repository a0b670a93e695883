/** Applies mutations to a running deployment, and finds out with real packets which flows they lose. */
import { isIPv4 } from "node:net";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import { getSandboxRemotes } from "#test/harness/databases/names";
import type { Lab } from "#test/harness/lab/lab";
import type { FlowOutcome, PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";
import { EndlessForwardingError, PacketOracle } from "#test/harness/packets/packet-oracle";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { createRandom, pickRandom } from "#test/harness/random";
import type { ExtendedDeployment } from "./extend-deployment.ts";
import { generateExtendedDeployment } from "./extend-deployment.ts";
import type { MutationInstance } from "./mutation.ts";
import type { SavedRow } from "./saved-rows.ts";
import { restoreRows, saveRows } from "./saved-rows.ts";

/** One end of a flow. */
export interface FlowEnd {
  readonly zone: string;
  /** The host's address. For a server, the list also has the NAT address or VIP that the client contacted. */
  readonly addresses: readonly string[];
}

/** A flow between two zones that worked when it was sent. */
export interface WorkingFlow {
  readonly flow: PacketFlow;
  readonly client: FlowEnd;
  readonly server: FlowEnd;
  /** The source address with which the request arrived, after any SNAT. */
  readonly arrivedFrom: string;
}

/** A packet from a VM to an address that no host has. It cannot arrive, so only ovn-trace shows whether it is sent. */
export interface HostlessPacket {
  readonly sender: PacketHost;
  readonly target: FlowEnd;
}

/** The services that the generated ACLs, policies and load balancers distinguish. */
export const SERVICES = [
  { protocol: "tcp", port: 80 },
  { protocol: "udp", port: 443 },
  { protocol: "udp", port: 80 },
  { protocol: "icmp" },
] as const;

/** The share of flows that must work in a deployment. The random rules of the generator can break most flows. */
const MIN_WORKING_SHARE = 0.5;
/** Separates the seed of a replacement from the seeds of other deployments. */
const REPLACEMENT_SEED_STEP = 1_000_003;
const FIRST_SOURCE_PORT = 10_000;
/** The number of source ports with which a flow is tested on all of its ECMP routes. */
const ECMP_TEST_COUNT = 10;
/** The number of further instances of a deployment in which such a flow is tested. */
const ECMP_ORDER_COUNT = 12;
const FIRST_ECMP_TEST_PORT = 30_000;
/** The default of `status`. */
const READ_TIMEOUT_MS = 30_000;

export class MutationTestbed {
  readonly release: OvnRelease;
  readonly #oracle: PacketOracle;
  readonly #clients: DatabaseClients;
  #deployment: ExtendedDeployment = { zones: [], steps: [], hosts: [], services: [], standbyZones: [] };
  #seed = 0;
  #nextTestPort = FIRST_ECMP_TEST_PORT;
  #flows: readonly WorkingFlow[] = [];
  #rows: readonly SavedRow[] = [];
  #baseline: DeploymentState | undefined;
  /** Whether the chassis may still have the flows of a mutation that was undone. */
  #hasStaleFlows = false;

  private constructor(release: OvnRelease, oracle: PacketOracle) {
    this.release = release;
    this.#oracle = oracle;
    this.#clients = new DatabaseClients(getSandboxRemotes(oracle.lab.sandbox));
  }

  static async start(release: OvnRelease): Promise<MutationTestbed> {
    return new MutationTestbed(release, await PacketOracle.start(release, ["az1", "az2", "az3"]));
  }

  async stop(): Promise<void> {
    await this.#clients.close();
    await this.#oracle.stop();
  }

  get deployment(): ExtendedDeployment {
    return this.#deployment;
  }

  /** The flows that work without a mutation. A flow is tried between every two networks of different zones. */
  get flows(): readonly WorkingFlow[] {
    return this.#flows;
  }

  /** The rows without a mutation. */
  get rows(): readonly SavedRow[] {
    return this.#rows;
  }

  /** Deploys the seed's deployment, or a replacement if too few of its flows work. */
  async deploy(seed: number): Promise<void> {
    this.#seed = seed;
    this.#deployment = generateExtendedDeployment(seed, this.release);
    const { lab } = this.#oracle;
    // Each deployment gets new processes, which have no state from earlier mutations.
    await lab.stopNorthds();
    // The lab keeps NB_Global when it is reset, and removes only the options of the interconnection.
    await lab.run(lab.activeZones.map((zone) => `${zone}.nb set NB_Global . options={} ipsec=false`));
    await this.#oracle.deploy(this.#deployment);
    this.#hasStaleFlows = false;
    this.#baseline = undefined;
    const flows = createFlows(this.#deployment, createRandom(seed));
    this.#flows = await this.send(flows);
    if (this.#flows.length < flows.length * MIN_WORKING_SHARE)
      await this.deploy(seed + REPLACEMENT_SEED_STEP);
    else await this.#saveRows();
  }

  /** Recreates the current deployment. */
  redeploy(): Promise<void> {
    return this.deploy(this.#seed);
  }

  /** Sends flows, and returns those that work and end in another zone. */
  async send(flows: readonly PacketFlow[]): Promise<WorkingFlow[]> {
    const findZone = (name: string) => this.#deployment.hosts.find((host) => host.name === name)?.zone ?? "";
    const working: WorkingFlow[] = [];
    for (const flow of flows) {
      const outcome = await this.#sendFlow(flow);
      if (outcome?.request == null) continue;
      const { sent, request } = outcome;
      const client = { zone: findZone(flow.from), addresses: [sent.source] };
      const server = { zone: findZone(request.host), addresses: [request.destination, flow.to] };
      if (client.zone !== server.zone) working.push({ flow, client, server, arrivedFrom: request.source });
    }
    return working;
  }

  /** Sends flows, and returns those that do not work. Unlike in `send`, a flow can stay in its zone. */
  async findFailing(flows: readonly PacketFlow[]): Promise<PacketFlow[]> {
    const failing: PacketFlow[] = [];
    for (const flow of flows) if ((await this.#sendFlow(flow)) === null) failing.push(flow);
    return failing;
  }

  /** Sends flows again, and returns those that no longer work. */
  async findLost(flows: readonly WorkingFlow[]): Promise<WorkingFlow[]> {
    const failing = await this.findFailing(flows.map(({ flow }) => flow));
    return flows.filter(({ flow }) => failing.includes(flow));
  }

  /**
   * Like `findLost`, but sends a failing flow a second time. The oracle does not wait for ARP, so it loses the first
   * packet to a next hop that has no static entry.
   */
  async findLostAfterArp(flows: readonly WorkingFlow[]): Promise<WorkingFlow[]> {
    return this.findLost(await this.findLost(flows));
  }

  /** Returns the packets that the sender's zone outputs to any port, according to ovn-trace. */
  async findForwarded(packets: readonly HostlessPacket[]): Promise<HostlessPacket[]> {
    const forwarded: HostlessPacket[] = [];
    for (const packet of packets) {
      const { name, zone, mac, gatewayMac, addresses } = packet.sender;
      const [to = ""] = packet.target.addresses;
      const [ip, from] = isIPv4(to) ? ["ip4", addresses[0]] : ["ip6", addresses[1]];
      const ethernet = `inport == "${name}" && eth.src == ${mac} && eth.dst == ${gatewayMac}`;
      const microflow = `${ethernet} && ${ip}.src == ${from} && ${ip}.dst == ${to} && ip.ttl == 64 && udp`;
      if ((await this.#oracle.lab.trace(zone, microflow)).includes("output(")) forwarded.push(packet);
    }
    return forwarded;
  }

  readDeploymentState(): Promise<DeploymentState> {
    return readLabState(this.#oracle.lab);
  }

  /** Returns the state without a mutation. It is read again if an undo may have left other UUIDs behind. */
  async readBaseline(): Promise<DeploymentState> {
    this.#baseline ??= await this.readDeploymentState();
    return this.#baseline;
  }

  /** Applies mutations, and waits until they have taken effect. */
  async apply(...mutations: readonly MutationInstance[]): Promise<void> {
    let merged = this.#deployment.chassisSettings;
    for (const { preparation, commands, chassisSettings } of mutations) {
      if (preparation !== undefined) {
        await this.#oracle.lab.run(preparation);
        await this.#oracle.lab.settle();
      }
      await this.#oracle.lab.run(commands);
      if (chassisSettings === undefined) continue;
      merged = { ...merged, ...chassisSettings };
      await this.#oracle.configureChassis({ ...this.#deployment, chassisSettings: merged });
    }
    await this.#oracle.change([]);
    this.#hasStaleFlows = false;
  }

  /** Undoes all applied mutations. The caller must check the result with `restoreFlows` or `findLost`. */
  async undo(...mutations: readonly MutationInstance[]): Promise<void> {
    const applied = mutations.flatMap(({ preparation = [], commands }) => [...preparation, ...commands]);
    const changed = this.#listDatabases().filter((database) =>
      applied.some((command) => command.startsWith(`${database} `)),
    );
    // The controllers delete the ports of every zone together with their transit switch or transit router.
    if (changed.includes("ic.nb")) return this.redeploy();
    // Restoring one zone makes the controllers change the learned routes of the next one while it is restored.
    if (mutations.some(({ commands }) => new Set(commands.map((command) => command.split(" ")[0])).size > 1))
      return this.redeploy();
    if (mutations.some(({ chassisSettings }) => chassisSettings !== undefined))
      await this.#oracle.configureChassis(this.#deployment);
    for (const database of changed) await restoreRows(this.#clients, database, this.#rows);
    // northd resets the BFD session of a changed route.
    for (const { database } of this.#rows.filter(
      (row) => row.table === "BFD" && row.database.endsWith(".sb"),
    )) {
      await this.#oracle.lab.waitForNorthd();
      await restoreRows(this.#clients, database, this.#rows);
    }
    // Waiting for the chassis is expensive. After a change to NB, it is needed only before the next packet.
    this.#hasStaleFlows = true;
    const isOnlyNb = mutations.every(({ commands }) => /^\w+\.nb /.test(commands[0] ?? ""));
    await (isOnlyNb ? this.#oracle.lab.settle() : this.#waitForUndo());
    await this.#saveRows();
  }

  /**
   * Returns the lost flows that work again after an undo, which proves that the mutation lost them. If a flow still
   * fails on every ECMP route, the deployment is recreated and the check is repeated.
   *
   * @returns null if the flows cannot be restored
   */
  async restoreFlows(lost: readonly WorkingFlow[]): Promise<WorkingFlow[] | null> {
    const failing = await this.findLost(lost);
    // New UUIDs can move a flow to an ECMP route that never worked.
    const moved = await this.findUnreliable(failing);
    this.#flows = this.#flows.filter((flow) => !moved.includes(flow));
    const others = lost.filter((flow) => !moved.includes(flow));
    if (moved.length === failing.length) return others;
    await this.redeploy();
    return (await this.findLost(others)).length === 0 ? others : null;
  }

  /** Returns the flows that work with only some source ports, because only some of their ECMP routes work. */
  async findUnreliable(flows: readonly WorkingFlow[]): Promise<WorkingFlow[]> {
    const unreliable: WorkingFlow[] = [];
    for (const workingFlow of flows) {
      const outcomes = new Set<boolean>();
      for (let i = 0; i < ECMP_TEST_COUNT && outcomes.size < 2; i++)
        outcomes.add(
          (await this.#sendFlow({ ...workingFlow.flow, sourcePort: this.#nextTestPort++ })) !== null,
        );
      if (outcomes.size === 2) unreliable.push(workingFlow);
    }
    return unreliable;
  }

  /**
   * Like `findUnreliable`, but also tries new instances of the deployment, in which a flow can fail with every source
   * port. The UUIDs of the rows, which an undo changes, decide the order of ECMP routes and of gateway ports.
   */
  async findUnreliableInAnyOrder(flows: readonly WorkingFlow[]): Promise<WorkingFlow[]> {
    const unreliable = await this.findUnreliable(flows);
    for (let i = 0; i < ECMP_ORDER_COUNT && unreliable.length < flows.length; i++) {
      await this.redeploy();
      const listRemaining = () => flows.filter((flow) => !unreliable.includes(flow));
      unreliable.push(...(await this.findLostAfterArp(listRemaining())));
      unreliable.push(...(await this.findUnreliable(listRemaining())));
    }
    return unreliable;
  }

  /** Returns null if the flow does not work. Random routes can form a loop, which also counts as that. */
  async #sendFlow(flow: PacketFlow): Promise<FlowOutcome | null> {
    if (this.#hasStaleFlows) await this.#waitForUndo();
    const outcome = await this.#oracle.send(flow).catch((error: unknown) => {
      if (error instanceof EndlessForwardingError) return null;
      throw error;
    });
    return outcome?.works ? outcome : null;
  }

  async #waitForUndo(): Promise<void> {
    await this.#oracle.change([]);
    this.#hasStaleFlows = false;
    this.#baseline = undefined;
  }

  #listDatabases(): DatabaseId[] {
    return ["ic.nb", ...this.#deployment.zones.flatMap((zone) => [`${zone}.nb`, `${zone}.sb`] as const)];
  }

  async #saveRows(): Promise<void> {
    this.#rows = (
      await Promise.all(this.#listDatabases().map((database) => saveRows(this.#clients, database)))
    ).flat();
  }
}

/** Reads all databases in full and checks the liveness of the components, as `status` does. */
export async function readLabState(lab: Lab): Promise<DeploymentState> {
  const toEndpoint = (database: DatabaseId) => ({ remotes: lab.getRemote(database), tls: {} });
  const zones = lab.activeZones.map((name) => ({
    name,
    nb: toEndpoint(`${name}.nb`),
    sb: toEndpoint(`${name}.sb`),
  }));
  const endpoints = { icNb: toEndpoint("ic.nb"), icSb: toEndpoint("ic.sb"), zones };
  return new DeploymentState(await dumpDeployment(endpoints, { timeout: READ_TIMEOUT_MS }));
}

/** Checks whether a host is on a network of VMs. Paths start only there, and not on an uplink or behind a next hop. */
function isVm({ name }: PacketHost): boolean {
  return /^vm\d-(?!9)/.test(name);
}

/**
 * Creates a flow for each address family between every two hosts of different zones, and a flow from each zone to
 * each NAT address and VIP. A flow has a request and a reply, so its direction is random. Its source port is fixed,
 * so that it takes the same ECMP route each time.
 */
function createFlows({ zones, hosts, services }: ExtendedDeployment, random: () => number): PacketFlow[] {
  // The hosts on the transit router and on the stretched network reach only each other.
  const getDomain = ({ name }: PacketHost) => name.match(/-(7|leaf)$/)?.[1] ?? "routed";
  const pairs = hosts.flatMap((a) =>
    hosts.filter((b) => a.zone < b.zone && getDomain(a) === getDomain(b)).map((b) => [a, b] as const),
  );
  const direct = pairs.flatMap(([a, b]) =>
    [0, 1].flatMap((family) => {
      const clients = [a, b].filter(isVm);
      if (clients.length === 0) return [];
      const client = pickRandom(random, clients);
      const server = client === a ? b : a;
      return { from: client.name, to: server.addresses[family] ?? "", ...pickRandom(random, SERVICES) };
    }),
  );
  const translated = services.flatMap((service) =>
    zones.flatMap((zone, i) => {
      const clients = hosts.filter(
        (host) => host.zone === zone && isVm(host) && getDomain(host) === "routed",
      );
      const isLocal = service.to.split(/[.:]/)[1] === String(i + 1);
      return isLocal ? [] : [{ from: pickRandom(random, clients).name, ...service }];
    }),
  );
  return [...direct, ...translated].map((flow, i) => ({ ...flow, sourcePort: FIRST_SOURCE_PORT + i }));
}
