/** The gateway chassis of a router port. */
import type { Uuid } from "ovsdb-client-ts";
import type { GatewayPriority, RowSource, Schemas } from "#core/model/index";
import { isTrue, listDrainedGateways } from "#core/model/index";

interface GatewayRow<T extends string> {
  readonly _uuid: Uuid<T>;
  readonly chassis_name: string;
}

/**
 * Compares the existing gateway rows with the desired gateways. In the result, `left` lists the rows to
 * delete and `missing` lists the gateways to insert.
 */
export function diffGateways<T extends string>(
  now: readonly GatewayRow<T>[],
  desired: readonly GatewayPriority[],
): {
  readonly left: Uuid<T>[];
  readonly kept: (readonly [Uuid<T>, priority: number])[];
  readonly missing: GatewayPriority[];
} {
  const known = new Map(now.map(({ chassis_name, _uuid }) => [chassis_name, _uuid]));
  const names = new Set(desired.map(({ chassis }) => chassis));
  return {
    left: now.flatMap(({ chassis_name, _uuid }) => (names.has(chassis_name) ? [] : [_uuid])),
    kept: desired.flatMap(({ chassis, priority }) => {
      const uuid = known.get(chassis);
      return uuid === undefined ? [] : [[uuid, priority] as const];
    }),
    missing: desired.filter(({ chassis }) => !known.has(chassis)),
  };
}

/**
 * Returns the zone's IC gateways in order of preference. The chassis with the fewest active ports comes
 * first, and drained gateways come last.
 */
export function suggestGateways({
  nb,
  sb,
}: {
  readonly nb: RowSource<Schemas["nb"]>;
  readonly sb: RowSource<Schemas["sb"]> | null;
}): GatewayPriority[] {
  const load = new Map<string, number>();
  for (const { gateway_chassis } of nb.table("Logical_Router_Port")) {
    const all = gateway_chassis.flatMap((uuid) => nb.table("Gateway_Chassis").get(uuid) ?? []);
    const [best] = all.sort((a, b) => b.priority - a.priority);
    if (best !== undefined) load.set(best.chassis_name, (load.get(best.chassis_name) ?? 0) + 1);
  }
  const [global] = nb.table("NB_Global");
  const drained = listDrainedGateways(global?.options ?? new Map());
  // A drained gateway has no active ports, so it would otherwise come first.
  for (const chassis of drained) load.set(chassis, Number.MAX_SAFE_INTEGER);
  return [...(sb?.table("Chassis") ?? [])]
    .filter(
      ({ other_config }) =>
        isTrue(other_config.get("is-interconn")) && !isTrue(other_config.get("is-remote")),
    )
    .map(({ name }) => name)
    .sort((a, b) => (load.get(a) ?? 0) - (load.get(b) ?? 0) || (a < b ? -1 : 1))
    .map((chassis, i) => ({ chassis, priority: Math.max(1, 20 - i) }));
}
