// The databases that a router's place depends on: its zone's, and the global ones.

import type { GatewayPriority } from "#core/admin/index";
import { isTrue } from "#core/model/index";
import type { ConfirmAndApplyOptions } from "./confirm-and-apply.ts";
import type { OpenDatabase } from "./open-database.ts";
import { ATTACHED_ZONE_TABLES, ATTACHMENT_TABLES, openDatabase } from "./open-database.ts";
import { inferZone, openZoneNb } from "./open-zone.ts";
import { withClients } from "../databases/client-pool.ts";
import type { EndpointOptions } from "../databases/endpoints.ts";

export interface Options extends EndpointOptions, ConfirmAndApplyOptions {
  /** Empty: the next free ones, or those that it has. */
  readonly address?: readonly string[];
  /** Empty: the one that it has, or one that follows from the address. */
  readonly mac?: string;
  readonly gateway?: readonly GatewayPriority[];
  /** Filters; empty: none. */
  readonly advertise?: string;
  readonly learn?: string;
  readonly tag?: string;
  readonly routerPort?: string;
  readonly switchPort?: string;
  readonly routes: boolean;
  readonly wait?: boolean;
}

export interface Opened {
  readonly zone: string;
  readonly router: string;
  readonly nb: OpenDatabase<"nb">;
  readonly sb: OpenDatabase<"sb"> | null;
  readonly icNb: OpenDatabase<"icNb">;
  readonly icSb: OpenDatabase<"icSb">;
}

/** @param place [ZONE/]ROUTER */
export async function withRouter(
  place: string,
  options: Options,
  work: (opened: Opened) => Promise<number>,
): Promise<number> {
  const [, named = null, router = ""] = /^(?:([^/]+)\/)?(.+)$/.exec(place) ?? [];
  return withClients(options, async (clients, places) => {
    const { timeout } = options;
    const own = named === null ? await inferZone(router, clients, places, process.env, timeout) : null;
    const name = named ?? own?.name ?? null;
    const sbPlace = (own ?? places.zones.find((zone) => zone.name === name))?.sb ?? null;
    const [nb, sb, icNb, icSb] = await Promise.all([
      openZoneNb(clients, places, name, ATTACHMENT_TABLES, timeout),
      sbPlace === null ? null : openDatabase(clients, "sb", sbPlace, { Chassis: true }, timeout),
      openDatabase(clients, "icNb", places.icNb, TRANSITS, timeout),
      openDatabase(clients, "icSb", places.icSb, ATTACHED_ZONE_TABLES, timeout),
    ]);
    const zone = [...nb.table("NB_Global")][0]?.name ?? "";
    return await work({ zone, router, nb, sb, icNb, icSb });
  });
}

const TRANSITS = { Transit_Switch: true, Transit_Router: true, Transit_Router_Port: true } as const;

/** The zone's interconnection gateways: first those that are the first choice of the fewest ports. */
export function suggested({ nb, sb }: Opened): GatewayPriority[] {
  const load = new Map<string, number>();
  for (const { gateway_chassis } of nb.table("Logical_Router_Port")) {
    const all = gateway_chassis.flatMap((uuid) => nb.table("Gateway_Chassis").get(uuid) ?? []);
    const [best] = all.sort((a, b) => b.priority - a.priority);
    if (best !== undefined) load.set(best.chassis_name, (load.get(best.chassis_name) ?? 0) + 1);
  }
  return [...(sb?.table("Chassis") ?? [])]
    .filter(
      ({ other_config }) =>
        isTrue(other_config.get("is-interconn")) && !isTrue(other_config.get("is-remote")),
    )
    .map(({ name }) => name)
    .sort((a, b) => (load.get(a) ?? 0) - (load.get(b) ?? 0) || (a < b ? -1 : 1))
    .map((chassis, i) => ({ chassis, priority: Math.max(1, 20 - i) }));
}
