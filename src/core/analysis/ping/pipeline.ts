// Describes how a request enters OVN's OpenFlow pipeline, and traces requests and responses through it.

import type { ActiveTransitPort } from "./targets.ts";

/** The OpenFlow table in which OVN's logical ingress pipeline starts (ovn-architecture(7)). */
export const INGRESS_TABLE = 8;
/** Limits the passes of one packet through connection tracking. A transit switch needs at most two. */
const MAX_RECIRCULATIONS = 4;

/** The control socket of ovs-vswitchd. */
export interface SwitchControl {
  /**
   * Runs a command of ovs-vswitchd(8), and returns its output.
   *
   * @throws ProblemError if the command fails
   */
  appctl(command: string, ...args: string[]): Promise<string>;
}

/** The outcome of `traceRequest`. */
export interface RequestTrace {
  /** The OpenFlow numbers of the tunnel ports that would send the request. */
  readonly outputs: readonly number[];
  /** Whether the request passes through connection tracking, as it does behind a stateful ACL. */
  readonly isTracked: boolean;
}

/** Lists the fields that OVN sets when the local router sends a packet to the transit switch. */
export function listInjectionFields({ switchKey, switchPort, conntrackZone }: ActiveTransitPort) {
  return [
    { name: "metadata", bytes: 8, value: switchKey },
    { name: "reg13", bytes: 4, value: conntrackZone },
    { name: "reg14", bytes: 4, value: Number(switchPort.tunnel_key) },
  ] as const;
}

/** Returns the OpenFlow actions that inject a packet as if the local router had sent it. */
export function formatInjection(port: ActiveTransitPort): string {
  const fields = listInjectionFields(port).map(({ name, value }) => `set_field:${value}->${name}`);
  return `${fields.join(",")},resubmit(,${INGRESS_TABLE})`;
}

/** Traces a hexadecimal frame from the local router as the start of a new connection. The frame is not sent. */
export async function traceRequest(
  control: SwitchControl,
  bridge: string,
  port: ActiveTransitPort,
  frame: string,
): Promise<RequestTrace> {
  const outputs: number[] = [];
  const passes = [["in_port=controller", frame, formatInjection(port)]];
  for (const args of passes) {
    const trace = await control.appctl("ofproto/trace-packet-out", bridge, ...args);
    for (const [, ofport] of trace.matchAll(/output:(\d+)\s+-> output to \w+ tunnel/g))
      outputs.push(Number(ofport));
    // This command stops with "Recirculation conflict" after connection tracking. It prints the next table and
    // the packet's fields, so another pass can continue from there.
    if (!trace.includes("Recirculation conflict")) continue;
    const tables = [...trace.matchAll(/resumed at table (\d+)/g)].map(([, table]) => table);
    const flows = [...trace.matchAll(/^Flow: recirc_id=\w+,(.*)/gm)].map(([, flow = ""]) => flow);
    if (flows.length !== tables.length || passes.length > MAX_RECIRCULATIONS)
      return { outputs: [], isTracked: true };
    for (const [i, flow] of flows.entries()) passes.push([toParsableFlow(flow), `resubmit(,${tables[i]})`]);
  }
  return { outputs, isTracked: passes.length > 1 };
}

/** Rewrites the fields that a trace prints but does not accept as input. */
function toParsableFlow(flow: string): string {
  const fields = flow.replace(",eth,", ",");
  return fields.includes(",icmp6,") ? fields.replaceAll(",icmp_", ",icmpv6_") : fields;
}

/**
 * Returns whether the local router would accept a packet with the given OpenFlow fields.
 *
 * @param conntrackState the flags that connection tracking would set, such as `trk,est,rpl`
 */
export async function traceToRouter(
  control: SwitchControl,
  bridge: string,
  { routerKey }: ActiveTransitPort,
  fields: string,
  conntrackState: string,
): Promise<boolean> {
  const states = Array.from({ length: MAX_RECIRCULATIONS }, () => ["--ct-next", conntrackState]).flat();
  const trace = await control.appctl("ofproto/trace", bridge, `${fields},nw_ttl=64`, ...states);
  // A router's first table is admission control, so only an accepted packet reaches the second table.
  const accepted = `^ *${INGRESS_TABLE + 1}\\. .*metadata=0x${routerKey.toString(16)}\\b`;
  return new RegExp(accepted, "m").test(trace);
}
