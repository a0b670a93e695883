import { defineCheck } from "#analysis/doctor/model/check";
import { addCondition, chassisSettingFix, recoverChassisFixes } from "#analysis/fixes/fixes";
import { listGatewayChassis } from "#core/model/gateways/chassis";
import { listAssignedGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { isLocalChassis } from "#core/model/index";
import { compareNatural } from "#core/util/natural-order";
import type { Fix } from "#core/util/problem";
import { formatNameList } from "#core/util/summarize-names";
import { createNoGatewayId } from "#deployment/gateways/port-outages";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import { findView } from "#deployment/state/deployment-state";

export const gatewayMissing = defineCheck({
  code: "IC0101",
  name: "gateway-missing",
  subject: "interconnection",
  severity: "error",
  confirmedBy: "broken",
  title: "a zone has no interconnection gateway",
  requires: ["icSb"],
  *find({ ic, zones }) {
    const { gatewayByZone } = ic.icSbIndexes;
    for (const zone of zones.values()) {
      const { name, row } = zone;
      const view = findView(zone);
      if (row === undefined || gatewayByZone.has(row._uuid)) continue;
      // Skip a zone that owns no rows in IC-SB, because check IC0207 reports it.
      if (view === undefined && !ic.zoneOwnsRows(row._uuid)) continue;
      // Skip a zone whose gateways exist but are not registered in IC-SB, because check IC0107 reports it.
      if (view !== undefined && listGatewayChassis(view).length > 0) continue;
      const { lack, fix } = view === undefined ? explainUnreadZone(name) : explainZone(name, view);
      yield {
        zone: name,
        text: `zone ${name} is unreachable: it has ${lack}`,
        rows: [{ database: "icSb", table: "Availability_Zone", uuid: row._uuid, name }],
        faults: [createNoGatewayId(name)],
        fix,
      };
    }
  },
});

const SETTING = "ovn-is-interconn=true";
const ANY_CHASSIS = { name: "", hostname: "" };

function explainUnreadZone(zone: string): { lack: string; fix: Fix[] } {
  const condition = "the controller is running and no chassis sets ovn-is-interconn";
  return {
    lack: "no registered gateway",
    fix: [addCondition(chassisSettingFix(zone, ANY_CHASSIS, SETTING), condition)],
  };
}

/**
 * Describes what a zone without a gateway lacks, and suggests a fix. If chassis are assigned to the transit
 * ports, only those are meant to be gateways; the others are hypervisors.
 */
function explainZone(zone: string, view: ZoneView): { lack: string; fix: Fix[] } {
  const assigned = new Set(
    [...view.nb.Logical_Router]
      .flatMap((router) => listInterconnectionPorts(view, router))
      .flatMap((port) => listAssignedGateways(view, port).map(({ chassis }) => chassis)),
  );
  const local = [...view.sb.Chassis].filter(({ name }) => isLocalChassis(view, name));
  const candidates = local.filter(({ name }) => assigned.size === 0 || assigned.has(name));
  const names = [...assigned].sort(compareNatural);
  const [first] = names;
  // ovn-controller deletes its chassis when it is stopped.
  if (first !== undefined && candidates.length === 0)
    return {
      lack: `no interconnection gateway (missing from its SB: ${formatNameList(names)})`,
      fix: recoverChassisFixes(zone, { name: first, hostname: "" }, "start"),
    };
  // The operator must choose among several chassis.
  const [only = ANY_CHASSIS] = candidates.length === 1 ? candidates : [];
  const known = local.length === 0 ? "no chassis found" : "no chassis sets ovn-is-interconn";
  return { lack: `no interconnection gateway (${known})`, fix: [chassisSettingFix(zone, only, SETTING)] };
}
