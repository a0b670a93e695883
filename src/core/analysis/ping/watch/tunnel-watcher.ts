// Probes the tunnels of the gateway on this host continuously.

import { setTimeout as delay } from "node:timers/promises";
import { groupByKeys } from "#core/util/group-by";
import { ProblemError } from "#core/util/problem";
import type { PingDiagnosis } from "../diagnose.ts";
import { diagnosePing } from "../diagnose.ts";
import { readHostStates } from "../host-state.ts";
import type { LocalGateway } from "../local-gateway.ts";
import { listHostAddresses } from "../local-gateway.ts";
import type { PingTarget } from "../targets.ts";
import type { GatewayReplicaOptions, GatewayView } from "./gateway-replicas.ts";
import { GatewayReplicas } from "./gateway-replicas.ts";
import type { AttemptedProbe } from "./prober.ts";
import { Prober } from "./prober.ts";
import type { WatchStatus } from "./tunnel-state.ts";
import { WatchedTunnel } from "./tunnel-state.ts";

/** The states of a watcher. `unknown` means that it cannot probe. */
export const WATCHER_STATES = ["probing", "standby", "unknown"] as const;

/** Every second round sends the regular probes, and every round sends retries. */
const ROUND_INTERVAL_MS = 500;
/** The time that a slow round still leaves for the replies. */
const MIN_REPLY_WAIT_MS = 250;

/** Follows the active remote gateways, and maintains the state of the tunnel to each. It writes to no database. */
export class TunnelWatcher {
  /** The last known settings of this host. */
  gateway: LocalGateway;
  status: WatchStatus<(typeof WATCHER_STATES)[number]> = { state: "unknown", reason: "starting", hints: [] };
  /** The reason why IC-SB is unreadable, or null. Probing continues without IC-SB. */
  icSbFailure: string | null = null;
  /** The tunnels that should be probed, by remote gateway. */
  readonly tunnels = new Map<string, WatchedTunnel>();
  #view: GatewayView | null = null;
  #prober: Prober | null = null;
  /** The probes of the previous round, and the reply count of each tunnel before that round. */
  #attempts: { tunnel: WatchedTunnel; received: number; probes: readonly AttemptedProbe[] }[] = [];

  constructor(gateway: LocalGateway) {
    this.gateway = gateway;
  }

  /**
   * Probes until the signal is aborted, and then removes the temporary flows.
   *
   * @param onUpdate called whenever a state may have changed
   */
  async run(options: GatewayReplicaOptions, signal: AbortSignal, onUpdate: () => void): Promise<void> {
    const replicas = new GatewayReplicas(this.gateway, options);
    try {
      await replicas.waitForLoad();
      for (let round = 0; !signal.aborted; round++) {
        const deadline = performance.now() + ROUND_INTERVAL_MS;
        this.icSbFailure = replicas.getFailure("icSb");
        try {
          const prober = await this.#update(replicas);
          onUpdate();
          await this.#sendProbes(prober, round % 2 === 0);
        } catch (error) {
          if (!(error instanceof ProblemError)) throw error;
          this.status = { state: "unknown", reason: error.message, hints: error.hints };
          await this.#stopProbing();
          onUpdate();
        }
        await delay(Math.max(MIN_REPLY_WAIT_MS, deadline - performance.now()));
      }
    } finally {
      await Promise.all([this.#stopProbing(), replicas.close()]);
    }
  }

  /** Applies the database changes and the outcome of the previous round. Returns a connected prober. */
  async #update(replicas: GatewayReplicas): Promise<Prober> {
    const view = replicas.read();
    if (view !== this.#view) this.#followTargets(view);
    if (this.#prober?.bridge !== view.gateway.bridge) await this.#stopProbing();
    this.#prober ??= new Prober(view.gateway.bridge);
    await this.#prober.flush();
    await this.#recordMisses(view, this.#prober);
    this.status =
      view.targets === null
        ? { state: "standby", reason: "no transit switch port is active on this gateway", hints: [] }
        : { state: "probing", reason: null, hints: [] };
    return this.#prober;
  }

  #followTargets(view: GatewayView): void {
    this.#view = view;
    this.gateway = view.gateway;
    const groups = groupByKeys(view.targets ?? [], ({ gateway }) => (gateway === null ? [] : [gateway]));
    for (const name of this.tunnels.keys()) if (!groups.has(name)) this.tunnels.delete(name);
    for (const [name, targets] of groups) {
      const tunnel = this.tunnels.get(name) ?? new WatchedTunnel(name);
      tunnel.setTargets(targets);
      this.tunnels.set(name, tunnel);
    }
  }

  async #recordMisses(view: GatewayView, { control }: Prober): Promise<void> {
    const listMissed = () => this.#attempts.filter(({ tunnel, received }) => tunnel.received === received);
    if (listMissed().length === 0) return;
    // A tunnel keeps the diagnosis with which it went down, so the host is read only once per outage.
    const decisive = listMissed()
      .filter(({ tunnel }) => tunnel.isOneFailureFromDown)
      .flatMap(({ probes }) => probes.map(({ measurement }) => measurement));
    const context = {
      gateway: view.gateway,
      hostAddresses: listHostAddresses(),
      hostStates: await readHostStates(view.gateway, control, decisive),
      untestedZones: null,
      measurements: [],
    };
    // A late reply can arrive while the host is read.
    for (const { tunnel, probes } of listMissed())
      tunnel.recordMiss(
        probes.map(({ target, measurement }) => ({
          target,
          ...(diagnoseMove(target, view) ?? diagnosePing(measurement, context)),
        })),
      );
  }

  async #sendProbes(prober: Prober, isProbeDue: boolean): Promise<void> {
    const before = [...this.tunnels.values()].map((tunnel) => ({ tunnel, received: tunnel.received }));
    const retrying = before.filter(({ tunnel }) => tunnel.isRetrying).length;
    const due = before.flatMap(({ tunnel }) =>
      tunnel.selectTargets(isProbeDue, retrying).map((target) => ({ tunnel, target })),
    );
    const attempted = groupByKeys(await prober.send(this.gateway, due), ({ tunnel }) => [tunnel]);
    this.#attempts = before
      .map((attempt) => ({ ...attempt, probes: attempted.get(attempt.tunnel) ?? [] }))
      .filter(({ probes }) => probes.length > 0);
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
 * to the wrong gateway, so its loss is no evidence of a broken tunnel.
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
        hints: ["run `ovn-icctl status` to check this zone's controller"],
      };
  }
  return null;
}
