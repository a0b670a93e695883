// Sends echo requests and receives their responses over OpenFlow.

import { randomInt } from "node:crypto";
import type { EchoResponseKind } from "#core/net/echo-request";
import { encodeEchoRequest, findEchoResponse } from "#core/net/echo-request";
import {
  encodeFlowQuery,
  encodeFlowRemoval,
  encodeInjection,
  encodeResponseFlow,
  FLOW_HARD_TIMEOUT_SECONDS,
} from "./openflow.ts";
import type { EchoPath } from "./pipeline.ts";
import { getInjectionFields, getResponseFields, INGRESS_TABLE } from "./pipeline.ts";
import { SwitchConnection } from "./switch-connection.ts";

/** The IP packet size of an ordinary echo request, in bytes. */
export const ECHO_REQUEST_BYTES = 84;
/**
 * The DSCP of the echo requests, a code point for local use (RFC 2474). It distinguishes the probes from a
 * tenant's pings, which can have the same addresses after SNAT. The remote router copies the DSCP to a reply,
 * but not to an ICMP error.
 */
export const PROBE_DSCP = 3;
/** Each flow change makes ovs-vswitchd revalidate its datapath flows, so all flows are renewed together. */
const FLOW_RENEWAL_INTERVAL_MS = (FLOW_HARD_TIMEOUT_SECONDS - 3) * 1000;
/** The number of rounds during which a late reply is accepted. */
const MAX_REPLY_DELAY_ROUNDS = 4;
/** ovs-vswitchd queues about 100 packets for a controller, and drops the replies to a larger burst. */
export const MAX_PROBES_PER_BURST = 32;

/** One echo request. */
export interface EchoProbe {
  readonly path: EchoPath;
  /** The size of the IP packet, in bytes. */
  readonly size: number;
  /** The expected response. The other kind is ignored. */
  readonly kind: EchoResponseKind;
  /** Adds the flows of the path even if their renewal is not due. */
  readonly renewsFlows?: boolean;
  /** Called at most once. */
  onResponse?(): void;
}

/** Sends probes through one bridge. Throws a ProblemError if ovs-vswitchd is unavailable, and does not reconnect. */
export class Prober {
  readonly connection: SwitchConnection;
  readonly #owner = randomInt(1, 2 ** 32);
  /** The unanswered probes of the latest rounds, by token. */
  #pending: Map<number, EchoProbe>[] = [];
  /** The flows that were added since the last renewal. */
  readonly #flows = new Set<string>();
  #renewedAt = performance.now();

  /** @param timeout the time limit for each request to ovs-vswitchd, in milliseconds */
  constructor(bridge: string, timeout: number) {
    this.connection = new SwitchConnection(bridge, timeout, (message) => this.#receive(message));
  }

  /** Waits for the responses that ovs-vswitchd has already queued. */
  async flush(): Promise<void> {
    await this.connection.execute([]);
  }

  /** Checks whether the bridge still has flows of this prober. A restart of ovn-controller removes all of them. */
  async hasFlows(): Promise<boolean> {
    const results = await this.connection.execute([encodeFlowQuery(this.#owner)]);
    return results.some(({ length }) => length > 0);
  }

  /** Starts a round of probes, and discards the unanswered probes of the oldest round. */
  startRound(): void {
    this.#pending = [new Map(), ...this.#pending].slice(0, MAX_REPLY_DELAY_ROUNDS);
    if (performance.now() - this.#renewedAt >= FLOW_RENEWAL_INTERVAL_MS) {
      this.#flows.clear();
      this.#renewedAt = performance.now();
    }
  }

  /** Adds the flows that copy the responses, and sends the probes as part of the current round. */
  async send(probes: readonly EchoProbe[]): Promise<void> {
    for (let start = 0; start < probes.length; start += MAX_PROBES_PER_BURST) {
      const burst = probes.slice(start, start + MAX_PROBES_PER_BURST);
      await this.connection.execute(burst.flatMap((probe) => this.#prepare(probe)));
    }
  }

  /** Removes the flows and disconnects. A failure is ignored, because the hard timeout also removes the flows. */
  async close(): Promise<void> {
    this.#pending = [];
    await this.connection.execute([encodeFlowRemoval(this.#owner)]).catch(() => {});
    this.connection.close();
  }

  #prepare(probe: EchoProbe): Buffer[] {
    const { path, size, kind, renewsFlows } = probe;
    const flows: Buffer[] = [];
    for (const tunnel of path.tunnels) {
      const fields = {
        ...getResponseFields(path, tunnel, kind),
        ...(kind === "reply" && { ip_dscp: PROBE_DSCP }),
      };
      const key = JSON.stringify(fields);
      if (renewsFlows || !this.#flows.has(key)) flows.push(encodeResponseFlow(this.#owner, fields));
      this.#flows.add(key);
    }
    const token = randomInt(2 ** 32);
    this.#pending[0]?.set(token, probe);
    const frame = encodeEchoRequest({ ...path, size, dscp: PROBE_DSCP, token });
    return [...flows, encodeInjection(getInjectionFields(path.port), INGRESS_TABLE, frame)];
  }

  #receive(message: Buffer): void {
    const response = findEchoResponse(message);
    if (response === null) return;
    for (const round of this.#pending) {
      const probe = round.get(response.token);
      round.delete(response.token);
      if (probe?.kind === response.kind) probe.onResponse?.();
    }
  }
}
