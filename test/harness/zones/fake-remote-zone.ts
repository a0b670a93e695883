/** A remote zone that exists only as IC-SB rows, so that tests can write arbitrary values. */
import { expect } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { planFullPass } from "#core/sync/plan/full-pass";
import { RECONCILERS } from "#core/sync/reconcilers/registry";
import type { Sandbox } from "#sandbox/index";
import { joinCtlCommands } from "../command-line.ts";
import type { TestController } from "./zones.ts";
import { selectRows } from "./zones.ts";

const REMOTE_ZONE_NAME = "az9";

/** Creates zone az9, and returns functions that add and delete its rows. */
export async function createFakeRemoteZone(sandbox: Sandbox) {
  const sbctl = (...args: string[]) => sandbox.run("ovn-ic-sbctl", args);
  await sbctl("create", "Availability_Zone", `name=${REMOTE_ZONE_NAME}`);
  const zone = String(
    (await selectRows(sandbox, "ic.sb", "Availability_Zone", "name,_uuid")).find(
      ([name]) => name === REMOTE_ZONE_NAME,
    )?.[1],
  );
  return {
    zone,
    sbctl,
    /**
     * @param encaps the encapsulation types and addresses. No two gateways may have the same type and
     * address.
     */
    gateway: (name: string, ...encaps: (readonly [type: string, ip: string])[]) =>
      sbctl(
        ...joinCtlCommands(
          ...encaps.map(
            ([type, ip], i) => `--id=@e${i} create Encap type=${type} ip="${ip}" gateway_name=${name}`,
          ),
          `create Gateway name=${name} availability_zone=${zone} encaps=${encaps.map((_end, i) => `@e${i}`).join()}`,
        ),
      ),
    port: (name: string, n: number, columns: Record<string, string> = {}) =>
      sbctl(
        "create",
        "Port_Binding",
        `logical_port=${name}`,
        "transit_switch=ts1",
        `availability_zone=${zone}`,
        `tunnel_key=${n}`,
        `address="aa:aa:aa:aa:aa:${n.toString(16)} 169.254.100.${n}/24"`,
        ...Object.entries(columns).map(([column, value]) => `${column}=${value}`),
      ),
    route: (prefix: string, nexthop = "169.254.100.9") =>
      sbctl(
        "create",
        "Route",
        `availability_zone=${zone}`,
        "transit_switch=ts1",
        `ip_prefix="${prefix}"`,
        `nexthop="${nexthop}"`,
        "origin=static",
      ),
    /**
     * Deletes a row whose `column` equals `value`. If several zones have a matching row, only the row of az9
     * is deleted.
     */
    deleteRow: async (table: string, column: string, value: string) => {
      const found = await selectRows(sandbox, "ic.sb", table, `_uuid,availability_zone,${column}`);
      const matches = found.filter(([, , cell]) => cell === value);
      const uuid = (matches.find(([, owner]) => owner === zone) ?? matches[0])?.[0];
      expect(uuid, `${table} with ${column}=${value}`).toBeDefined();
      await sbctl("destroy", table, String(uuid));
    },
  };
}

/** Returns the reason codes for the rows that the reconcilers currently reject. */
export function listRejectionReasons(zone: TestController): string[] {
  const diagnostics: Diagnostic[] = [];
  planFullPass(zone.view, RECONCILERS, { explain: (diagnostic) => diagnostics.push(diagnostic) });
  return diagnostics
    .map(({ reason, decidedBy }) => [reason, decidedBy?.option].filter(Boolean).join(" "))
    .sort();
}

/** Returns the reconcilers' current warnings. */
export function listWarnings(zone: TestController): string[] {
  const diagnostics = new Set<string>();
  planFullPass(zone.view, RECONCILERS, { warn: (diagnostic) => diagnostics.add(diagnostic.text) });
  return [...diagnostics];
}
