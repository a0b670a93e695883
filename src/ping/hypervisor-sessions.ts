// Counts a gateway's BFD sessions with hypervisors. No database shows their state.

import type { OvsdbClient, WaitOptions } from "ovsdb-client-ts";
import type { TunnelRecord } from "#core/model/gateways/tunnel-record";
import type { Schemas } from "#core/model/index";
import { waitForConditions } from "#deployment/reader/index";
import type { TunnelPort } from "./local-gateway.ts";
import type { TransitPortReplica } from "./targets.ts";

/** The number of a gateway's BFD sessions with hypervisors, and of those that are up. */
export type HypervisorSessions = TunnelRecord["bfd"];

/**
 * The chassis that host a VM behind a router with gateways. `ref_chassis` lists them, but also lists the active
 * gateways for their router ports. To distinguish the two, this class follows one VM port on each of those gateways.
 */
export class Hypervisors {
  readonly gatewayPorts;
  readonly #sb: TransitPortReplica;
  #requested = "[]";
  #acknowledged: Promise<void> | undefined;

  /** @param sb a replica that has not loaded yet */
  constructor(client: OvsdbClient<Schemas["sb"]>, sb: TransitPortReplica) {
    this.#sb = sb;
    this.gatewayPorts = client.replica({ Port_Binding: { columns: ["type", "chassis"], where: false } });
    for (const replica of [sb, this.gatewayPorts]) replica.subscribe(() => this.#updateConditions());
  }

  /** Waits until the ports of the gateways in `sb` have been read. */
  async waitForLoad(limits: WaitOptions): Promise<void> {
    await waitForConditions(this.#acknowledged, limits);
  }

  /** Counts the sessions with hypervisors. No VM depends on the session with a gateway that hosts none. */
  countSessions(tunnels: readonly Pick<TunnelPort, "chassis" | "bfd">[]): HypervisorSessions {
    const gateways = this.#findGatewayVms();
    const names = new Set(
      [...this.#sb.table("HA_Chassis_Group")]
        .flatMap((group) => group.ref_chassis)
        .filter((uuid) => gateways.get(uuid) !== null)
        .map((uuid) => this.#sb.table("Chassis").get(uuid)?.name),
    );
    const sessions = tunnels.filter(({ chassis, bfd }) => bfd !== null && names.has(chassis));
    return { sessions: sessions.length, up: sessions.filter(({ bfd }) => bfd === "up").length };
  }

  /** Maps each local chassis that has a router port to one of its VM ports, or to null. Both are UUIDs. */
  #findGatewayVms(): Map<string, string | null> {
    const vms = new Map<string, string | null>();
    for (const { type, chassis } of this.#sb.table("Port_Binding"))
      if (chassis && type !== "remote") vms.set(chassis, null);
    for (const { _uuid, type, chassis } of this.gatewayPorts.table("Port_Binding"))
      if (chassis && type === "" && vms.has(chassis)) vms.set(chassis, _uuid);
    return vms;
  }

  #updateConditions(): void {
    // In some zones every hypervisor is a gateway, so following all ports of the gateways would cover all VMs.
    const where = Array.from(this.#findGatewayVms(), ([chassis, vm]) =>
      vm === null ? (["chassis", "==", chassis] as const) : (["_uuid", "==", vm] as const),
    );
    const key = JSON.stringify(where);
    if (key === this.#requested) return;
    this.#requested = key;
    this.#acknowledged = this.gatewayPorts.setConditions({ Port_Binding: where });
    // The request fails when the connection is closed, and the watcher does not wait for it.
    this.#acknowledged.catch(() => {});
  }
}
