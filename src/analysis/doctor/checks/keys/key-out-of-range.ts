import { defineCheck } from "#analysis/doctor/framework/check";
import { removeKeyFix } from "#analysis/fixes/automatic-fixes";
import { createLagId } from "#core/model/diagnostics/faults";
import type { RowRef, ZoneView } from "#core/model/index";
import { routerPortRef, routerRef, switchPortRef, switchRef } from "#core/model/index";
import { SWITCH_TUNNEL_KEY, TUNNEL_KEY_OPTION } from "#core/schema/keys/index";

interface KeyRequest {
  readonly subject: RowRef;
  readonly key: string | undefined;
  /** Largest key that the SB schema allows. */
  readonly max: number;
}

/**
 * Reports requested tunnel keys that are out of range. ovn-northd writes such a key to the SB without
 * validating it, and the SB server then rejects the whole transaction.
 */
export const keyOutOfRange = defineCheck({
  code: "IC0806",
  leadsTo: "IC0209",
  name: "key-out-of-range",
  subject: "interconnection",
  severity: "error",
  title: "a requested tunnel key is out of range and blocks ovn-northd",
  fixable: true,
  *findIn({ name: zone, view }) {
    for (const { subject, key, max } of listKeyRequests(view)) {
      if (key === undefined || !(Number(key) > max)) continue;
      const { table, name } = subject;
      yield {
        zone,
        text: `${table} ${name} requests tunnel key ${key}, but the maximum is ${max}: all ovn-northd transactions fail`,
        rows: [subject],
        key: [subject, key],
        faults: [createLagId(zone, "northd")],
        fix: [removeKeyFix(zone, subject, TUNNEL_KEY_OPTION.name)],
      };
    }
  },
});

function* listKeyRequests({ nb, schemas }: ZoneView): Generator<KeyRequest> {
  const getMaxKey = (table: string) => Number(schemas.columnOf("sb", table, "tunnel_key")?.key.max);
  const ofDatapaths = getMaxKey("Datapath_Binding");
  const ofPorts = getMaxKey("Port_Binding");
  for (const row of nb.Logical_Switch)
    yield { subject: switchRef(row), key: SWITCH_TUNNEL_KEY.get(row), max: ofDatapaths };
  for (const row of nb.Logical_Router)
    yield { subject: routerRef(row), key: TUNNEL_KEY_OPTION.get(row), max: ofDatapaths };
  for (const row of nb.Logical_Switch_Port)
    yield { subject: switchPortRef(row), key: TUNNEL_KEY_OPTION.get(row), max: ofPorts };
  for (const row of nb.Logical_Router_Port)
    yield { subject: routerPortRef(row), key: TUNNEL_KEY_OPTION.get(row), max: ofPorts };
}
