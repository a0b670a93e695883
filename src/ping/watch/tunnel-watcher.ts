// Probes the tunnels of the gateway on this host continuously.

import { setTimeout as delay } from "node:timers/promises";
import { groupByKeys } from "#core/util/group-by";
import { getOrCreate } from "#core/util/maps";
import { ProblemError } from "#core/util/problem";
import { suggestCommand } from "#core/util/suggested-commands";
import { diagnosePing } from "../diagnose.ts";
import { readHostStates } from "../host-state.ts";
import type { LocalGateway } from "../local-gateway.ts";
import { listHostAddresses } from "../local-gateway.ts";
import type { PingMeasurement, TracedTarget } from "../measure.ts";
import { traceTarget } from "../measure.ts";
import { getInjectionFields } from "../pipeline.ts";
import type { EchoProbe } from "../prober.ts";
import { ECHO_REQUEST_BYTES, Prober } from "../prober.ts";
import type { PingTarget } from "../targets.ts";
import type { PingDiagnosis } from "../verdicts.ts";
import type { GatewayReplicaOptions, GatewayView } from "./gateway-replicas.ts";
import { GatewayReplicas } from "./gateway-replicas.ts";
import { sendSizeTest } from "./size-test.ts";
import type { WatchResults } from "./tunnel-recorder.ts";
import { TunnelRecorder } from "./tunnel-recorder.ts";
import type { WatchStatus } from "./tunnel-state.ts";
import { WatchedTunnel } from "./tunnel-state.ts";

/** The states of a watcher. `unknown` means that it cannot probe. */
export const WATCHER_STATES = ["probing", "standby", "unknown"] as const;

/** Every second round sends the regular probes, and every round sends retries. */
const ROUND_INTERVAL_MS = 500;
/** Each tunnel has a size test every five seconds. The tests are spread over the rounds, because they need traces. */
const ROUNDS_PER_SIZE_TEST = 10;
/** The time that a slow round still leaves for the replies. */
const MIN_REPLY_WAIT_MS = 250;
/** Limits how long a frozen ovs-vswitchd can keep an outdated state in the metrics. */
const SWITCH_RESPONSE_TIMEOUT_MS = 5000;

/** Follows the active remote gateways, and maintains the state of the tunnel to each. It records the states in SB. */
export class TunnelWatcher {
  /** The last known settings of this host. */
  gateway: LocalGateway;
  status: WatchStatus<(typeof WATCHER_STATES)[number]> = { state: "unknown", reason: "starting", hints: [] };
  /** The reason why IC-SB is unreadable, or null. Probing continues without IC-SB. */
  icSbFailure: string | null = null;
  /** The tunnels that should be probed, by remote gateway. */
  readonly tunnels = new Map<string, WatchedTunnel>();
  #recorder: TunnelRecorder | null = null;
  #view: GatewayView | null = null;
  #prober: Prober | null = null;
  /**
   * The tunnels that were probed in the previous round. `received` is the tunnel's reply count before that
   * round. `measurements` are used for the diagnosis if the count has not increased.
   */
  #attempts: { tunnel: WatchedTunnel; received: number; measurements: readonly PingMeasurement[] }[] = [];
  /** The last trace through each tunnel, and the inputs of that trace. */
  readonly #traces = new WeakMap<WatchedTunnel, { readonly inputs: string; readonly trace: TracedTarget }>();

  constructor(gateway: LocalGateway) {
    this.gateway = gateway;
  }

  /** The reason why the last write of the record failed, or null. */
  get recordFailure(): string | null {
    return this.#recorder?.failure ?? null;
  }

  /**
   * Probes until the signal is aborted, and then removes the temporary flows and the record.
   *
   * @param onUpdate called whenever a state may have changed
   */
  async run(options: GatewayReplicaOptions, signal: AbortSignal, onUpdate: () => void): Promise<void> {
    const replicas = new GatewayReplicas(this.gateway, options);
    const recorder = new TunnelRecorder(replicas.recordStore);
    this.#recorder = recorder;
    try {
      await replicas.waitForLoad();
      for (let round = 0; !signal.aborted; round++) {
        const deadline = performance.now() + ROUND_INTERVAL_MS;
        this.icSbFailure = replicas.getFailure("icSb");
        try {
          const prober = await this.#update(replicas);
          onUpdate();
          await this.#sendProbes(prober, round % 2 === 0);
          for (const [i, tunnel] of [...this.tunnels.values()].entries())
            if ((round + i) % ROUNDS_PER_SIZE_TEST === 0 && tunnel.isReplying)
              await sendSizeTest(this.gateway, prober, tunnel);
        } catch (error) {
          if (!(error instanceof ProblemError)) throw error;
          this.status = { state: "unknown", reason: error.message, hints: error.hints };
          await this.#stopProbing();
          onUpdate();
        }
        // A slow SB must not delay the probes.
        if (this.#view !== null) void recorder.update(this.#collectResults(this.#view), performance.now());
        await delay(Math.max(MIN_REPLY_WAIT_MS, deadline - performance.now()));
      }
    } finally {
      await Promise.all([this.#stopProbing(), recorder.close().finally(() => replicas.close())]);
      onUpdate();
    }
  }

  /** Returns the results to record, or null on a standby. */
  #collectResults({ targets, hypervisorSessions }: GatewayView): WatchResults | null {
    if (targets === null) return null;
    return {
      tunnels: [...this.tunnels.values()].map(({ remoteGateway, status, dropsLargePackets }) => ({
        gateway: remoteGateway,
        state: status.state,
        dropsLargePackets,
        cause: status.cause ?? null,
      })),
      // While the watcher cannot probe, the view may be outdated.
      bfd: this.status.state === "probing" ? hypervisorSessions : { sessions: 0, up: 0 },
    };
  }

  /** Applies the database changes and the outcome of the previous round. Returns a connected prober. */
  async #update(replicas: GatewayReplicas): Promise<Prober> {
    const view = replicas.read();
    if (view !== this.#view) this.#followTargets(view);
    if (this.#prober?.connection.bridge !== view.gateway.bridge) await this.#stopProbing();
    this.#prober ??= new Prober(view.gateway.bridge, SWITCH_RESPONSE_TIMEOUT_MS);
    await this.#prober.flush();
    await this.#recordMisses(view, this.#prober);
    this.status =
      view.targets === null
        ? {
            state: "standby",
            reason: "no router port on a transit switch is active on this gateway",
            hints: [],
          }
        : { state: "probing", reason: null, hints: [] };
    return this.#prober;
  }

  #followTargets(view: GatewayView): void {
    this.#view = view;
    this.gateway = view.gateway;
    const groups = groupByKeys(view.targets ?? [], ({ gateway }) => (gateway === null ? [] : [gateway]));
    for (const name of this.tunnels.keys()) if (!groups.has(name)) this.tunnels.delete(name);
    for (const [name, targets] of groups) {
      getOrCreate(this.tunnels, name, () => new WatchedTunnel(name)).setTargets(targets);
    }
  }

  async #recordMisses(view: GatewayView, { connection }: Prober): Promise<void> {
    const listMissed = () => this.#attempts.filter(({ tunnel, received }) => tunnel.received === received);
    if (listMissed().length === 0) return;
    // Read this host's routes and IPsec state only for the tunnels that are about to go down. Once per outage
    // is enough, because a tunnel keeps the diagnosis with which it went down.
    const decisive = listMissed()
      .filter(({ tunnel }) => tunnel.isOneFailureFromDown)
      .flatMap(({ measurements }) => measurements);
    const context = {
      gateway: view.gateway,
      hostAddresses: listHostAddresses(),
      hostStates: await readHostStates(view.gateway, connection, decisive),
      untestedZones: null,
      measurements: [],
    };
    // A late reply can arrive while the host is read.
    for (const { tunnel, measurements } of listMissed())
      tunnel.recordMiss(
        measurements.map((measurement) => ({
          target: measurement.target,
          ...(diagnoseMove(measurement.target, view) ?? diagnosePing(measurement, context)),
        })),
      );
  }

  /** Sends one round of probes. A probe is skipped unless a trace shows that it enters its tunnel. */
  async #sendProbes(prober: Prober, isProbeDue: boolean): Promise<void> {
    const tunnels = [...this.tunnels.values()];
    const retrying = tunnels.filter(({ isRetrying }) => isRetrying).length;
    const probes: EchoProbe[] = [];
    const attempts = tunnels.map(async (tunnel) => {
      const { received } = tunnel;
      const measurements: PingMeasurement[] = [];
      // A miss may be due to a removed flow, for example after a restart of ovn-controller.
      const renewsFlows = !tunnel.isReplying && tunnel.status.state !== "down";
      for (const target of tunnel.selectTargets(isProbeDue, retrying)) {
        const { tunnel: port, path } = await this.#trace(prober, tunnel, target);
        measurements.push({ target, tunnel: port, sent: path === null ? 0 : 1, received: 0 });
        if (path === null) continue;
        const onResponse = () => tunnel.recordReply(target);
        probes.push({ path, kind: "reply", size: ECHO_REQUEST_BYTES, renewsFlows, onResponse });
        tunnel.sent++;
      }
      return { tunnel, received, measurements };
    });
    this.#attempts = (await Promise.all(attempts)).filter(({ measurements }) => measurements.length > 0);
    prober.startRound();
    await prober.send(probes);
  }

  /**
   * Traces a probe through the bridge. The last trace is reused while the tunnel replies and the path is the
   * same. After a missing reply, every probe is traced, because the bridge may have lost OVN's flows.
   */
  async #trace({ connection }: Prober, tunnel: WatchedTunnel, target: PingTarget): Promise<TracedTarget> {
    const inputs = JSON.stringify([getInjectionFields(target.local), target.addresses]);
    const cached = this.#traces.get(tunnel);
    if (tunnel.isReplying && cached?.inputs === inputs) return cached.trace;
    const trace = await traceTarget(this.gateway, connection, target);
    this.#traces.set(tunnel, { inputs, trace });
    return trace;
  }

  async #stopProbing(): Promise<void> {
    this.#attempts = [];
    for (const tunnel of this.tunnels.values()) tunnel.reset();
    await this.#prober?.close();
    this.#prober = null;
  }
}

/**
 * Returns a diagnosis if SB and IC-SB bind either port to different gateways. The request or the reply then goes
 * to the wrong gateway, so its loss does not prove that the tunnel is broken.
 */
function diagnoseMove(target: PingTarget, { gateway, directory }: GatewayView): PingDiagnosis | null {
  if (directory === null) return null;
  const ends = [
    [target.local.switchPort.logical_port, gateway.name],
    [target.remotePort, target.gateway],
  ] as const;
  for (const [port, bound] of ends) {
    const published = directory.ports.get(port)?.gateway;
    if (published !== bound)
      return {
        verdict: "unknown",
        reason: `port ${port} is bound to ${bound} in SB, but to ${published || "no gateway"} in IC-SB`,
        hints: [`run \`${suggestCommand("status")}\` to check this zone's controller`],
      };
  }
  return null;
}
