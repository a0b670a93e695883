// Sends probes and receives their replies over OpenFlow. The flow counters that an echo session reads would be
// too slow here: they lag by up to two revalidation passes, and each read starts a process.

import { randomInt } from "node:crypto";
import { encodeEchoRequest } from "#core/net/echo-request";
import { ECHO_REQUEST_BYTES, FLOW_HARD_TIMEOUT_SECONDS, WATCH_DSCP } from "../echo-session.ts";
import type { LocalGateway } from "../local-gateway.ts";
import type { PingMeasurement, TracedTarget } from "../measure.ts";
import { traceTarget } from "../measure.ts";
import type { SwitchControl } from "../pipeline.ts";
import { listInjectionFields } from "../pipeline.ts";
import type { PingTarget } from "../targets.ts";
import { encodeFlowRemoval, encodeInjection, encodeReplyFlow } from "./openflow.ts";
import { SwitchConnection } from "./switch-connection.ts";
import type { WatchedTunnel } from "./tunnel-state.ts";

/** Each flow change makes ovs-vswitchd revalidate its datapath flows, so all flows are renewed together. */
const FLOW_RENEWAL_INTERVAL_MS = (FLOW_HARD_TIMEOUT_SECONDS - 3) * 1000;
/** The number of rounds during which a late reply is accepted. */
const MAX_REPLY_DELAY_ROUNDS = 4;
/** ovs-vswitchd queues about 100 packets for a controller, and drops the replies to a larger burst. */
const MAX_PROBES_PER_BURST = 32;

/** One echo request. */
export interface TunnelProbe {
  readonly tunnel: WatchedTunnel;
  readonly target: PingTarget;
}

/** A probe, and the measurement that applies if no reply arrives. */
export interface AttemptedProbe extends TunnelProbe {
  readonly measurement: PingMeasurement;
}

/** Sends probes through one bridge, and records each reply in its tunnel. A prober does not reconnect. */
export class Prober {
  readonly #connection: SwitchConnection;
  readonly #owner = randomInt(1, 2 ** 32);
  /** The unanswered probes of the latest rounds, by token. */
  #pending: Map<number, TunnelProbe>[] = [];
  /** The last trace through each tunnel, and the inputs of that trace. */
  readonly #traces = new WeakMap<WatchedTunnel, { readonly inputs: string; readonly trace: TracedTarget }>();
  /** The flows that were added since the last renewal. */
  readonly #flows = new Set<string>();
  #renewedAt = performance.now();

  /** @throws ProblemError if ovs-vswitchd is not running */
  constructor(bridge: string) {
    this.#connection = new SwitchConnection(bridge, (token) => {
      for (const round of this.#pending) {
        const probe = round.get(token);
        round.delete(token);
        probe?.tunnel.recordReply(probe.target);
      }
    });
  }

  /** The name of the integration bridge. */
  get bridge(): string {
    return this.#connection.bridge;
  }

  /** The connection to the control socket of ovs-vswitchd. */
  get control(): SwitchControl {
    return this.#connection;
  }

  /**
   * Waits for the replies that ovs-vswitchd has already queued.
   *
   * @throws ProblemError if ovs-vswitchd does not respond
   */
  flush(): Promise<void> {
    return this.#connection.execute([]);
  }

  /**
   * Sends one round of probes. A probe is skipped unless a trace shows that it enters its tunnel.
   *
   * @throws ProblemError if ovs-vswitchd does not respond
   */
  async send(gateway: LocalGateway, probes: readonly TunnelProbe[]): Promise<AttemptedProbe[]> {
    this.#pending = [new Map(), ...this.#pending].slice(0, MAX_REPLY_DELAY_ROUNDS);
    if (performance.now() - this.#renewedAt >= FLOW_RENEWAL_INTERVAL_MS) {
      this.#flows.clear();
      this.#renewedAt = performance.now();
    }
    const attempted: AttemptedProbe[] = [];
    for (let start = 0; start < probes.length; start += MAX_PROBES_PER_BURST) {
      const burst = await Promise.all(
        probes.slice(start, start + MAX_PROBES_PER_BURST).map((probe) => this.#prepare(gateway, probe)),
      );
      await this.#connection.execute(burst.flatMap(({ messages }) => messages));
      for (const probe of burst) attempted.push(probe);
    }
    return attempted;
  }

  /** Removes the flows and disconnects. A failure is ignored, because the hard timeout also removes the flows. */
  async close(): Promise<void> {
    this.#pending = [];
    await this.#connection.execute([encodeFlowRemoval(this.#owner)]).catch(() => {});
    this.#connection.close();
  }

  /** Traces a new path. After a miss it traces every probe, because the bridge may have lost OVN's flows. */
  async #trace(gateway: LocalGateway, { tunnel, target }: TunnelProbe): Promise<TracedTarget> {
    const inputs = JSON.stringify([listInjectionFields(target.local), target.addresses]);
    const cached = this.#traces.get(tunnel);
    if (tunnel.isReplying && cached?.inputs === inputs) return cached.trace;
    const trace = await traceTarget(gateway, this.#connection, target);
    this.#traces.set(tunnel, { inputs, trace });
    return trace;
  }

  async #prepare(
    gateway: LocalGateway,
    probe: TunnelProbe,
  ): Promise<AttemptedProbe & { messages: Buffer[] }> {
    const { tunnel, target } = probe;
    const trace = await this.#trace(gateway, probe);
    // The miss may be due to a removed reply flow, for example after a restart of ovn-controller.
    const mustRestoreFlows = !tunnel.isReplying && tunnel.status.state !== "down";
    const { path } = trace;
    const measurement = { target, tunnel: trace.tunnel, sent: path === null ? 0 : 1, received: 0 };
    if (path === null) return { ...probe, measurement, messages: [] };
    const messages: Buffer[] = [];
    for (const { ofport } of path.tunnels) {
      const key = JSON.stringify([ofport, path.source, path.destination]);
      if (mustRestoreFlows || !this.#flows.has(key))
        messages.push(encodeReplyFlow(this.#owner, path, Number(ofport)));
      this.#flows.add(key);
    }
    const token = randomInt(2 ** 32);
    messages.push(
      encodeInjection(
        path.port,
        encodeEchoRequest({ ...path, size: ECHO_REQUEST_BYTES, dscp: WATCH_DSCP, token }),
      ),
    );
    this.#pending[0]?.set(token, probe);
    tunnel.sent++;
    return { ...probe, measurement, messages };
  }
}
