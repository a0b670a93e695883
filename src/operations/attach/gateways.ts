/** The gateway chassis of a router port. */
import type { Uuid } from "ovsdb-client-ts";
import type { GatewayPriority } from "#core/model/index";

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
