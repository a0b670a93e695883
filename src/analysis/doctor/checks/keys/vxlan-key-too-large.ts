import { defineCheck } from "#analysis/doctor/model/check";
import { asAlternative, chassisSettingFix, icNbctlFix, syncOnceFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { ZoneView } from "#core/model/index";
import type { Gateway } from "#core/schema/ic-sb";
import { VXLAN_MODE_OPTION } from "#core/schema/keys/index";
import {
  canCarryDatapathKey,
  listEncapTypes,
  MAX_VXLAN_DATAPATH_KEY,
  selectEncapType,
} from "#deployment/gateways/tunnels";

export const vxlanKeyTooLarge = defineCheck({
  code: "IC0808",
  name: "vxlan-key-too-large",
  subject: "interconnection",
  severity: "error",
  title: "the tunnel key of a transit switch or router does not fit into a VXLAN header",
  *find({ ic }) {
    const zoneOf = (gateway: Gateway) =>
      ic.icSb.Availability_Zone.follow(gateway.availability_zone)?.name ?? "?";
    for (const { _uuid: uuid, transit_switch: name, tunnel_key: key } of ic.icSb.Datapath_Binding) {
      const pair = canCarryDatapathKey("vxlan", Number(key)) ? null : findVxlanPair(ic, name);
      if (pair === null) continue;
      const ends = pair.map((gateway) => `${gateway.name} of zone ${zoneOf(gateway)}`).join(" and ");
      const useGeneve = pair
        .filter((gateway) => !listEncapTypes(ic, [gateway]).includes("geneve"))
        .map((gateway) => ({
          ...chassisSettingFix(zoneOf(gateway), gateway, "ovn-encap-type=geneve,vxlan"),
          condition: "the network between the zones allows Geneve",
        }));
      const useVxlanMode = {
        ...icNbctlFix("set", "IC_NB_Global", ".", `options:${VXLAN_MODE_OPTION.name}=true`),
        condition: "VXLAN is required and every zone's controller supports vxlan_mode",
      };
      yield {
        zone: null,
        text: `${name} has tunnel key ${key}, but gateways ${ends} have only VXLAN in common, which allows keys up to ${MAX_VXLAN_DATAPATH_KEY}: all traffic between them is lost`,
        rows: [{ database: "icSb", table: "Datapath_Binding", uuid, name }],
        faults: [createFaultId("vxlan-key-range", null, String(key))],
        causedBy: [createFaultId("vxlan-key-range", null, pair.map((gateway) => gateway.name).join(" "))],
        fix: ic.vxlanMode ? [syncOnceFix(zoneOf(pair[0]))] : [...useGeneve, asAlternative(useVxlanMode)],
      };
    }
  },
});

/**
 * Finds two active gateways that have only VXLAN encapsulation in common. The gateways must be on the same
 * datapath but in different zones.
 */
function findVxlanPair(ic: ZoneView, datapath: string): readonly [Gateway, Gateway] | null {
  const names = new Set(ic.icSbIndexes.portBySwitch.find(datapath).map(({ gateway }) => gateway));
  const gateways = [...names]
    .sort()
    .flatMap((name) => ic.icSbIndexes.gatewayByName.get(name) ?? [])
    .map((row) => ({ row, types: listEncapTypes(ic, [row]) }))
    .filter(({ types }) => types.includes("vxlan"));
  for (const gateway of gateways) {
    const other = gateways.find(
      ({ row, types }) =>
        row.availability_zone !== gateway.row.availability_zone &&
        selectEncapType(gateway.types, types) === "vxlan",
    );
    if (other !== undefined) return [gateway.row, other.row];
  }
  return null;
}
