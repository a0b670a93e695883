import { defineCheck } from "#analysis/doctor/model/check";
import { chassisSettingFix } from "#analysis/fixes/fixes";
import { createFaultId } from "#core/model/diagnostics/faults";
import { icGatewayRef } from "#core/model/index";
import { listEncapTypes, selectEncapType } from "#deployment/gateways/tunnels";

/**
 * Reports zones whose encapsulation types do not match. Two zones are compared only if they share a transit
 * switch.
 */
export const encapTypeMismatch = defineCheck({
  code: "IC0105",
  name: "encap-type-mismatch",
  subject: "interconnection",
  severity: "error",
  title: "gateways in two zones have no encapsulation type in common",
  requires: ["icSb"],
  *find({ ic }) {
    const { icSb, icSbIndexes } = ic;
    const zones = [...icSb.Availability_Zone].flatMap(({ _uuid: uuid, name }) => {
      const gateways = icSbIndexes.gatewayByZone.find(uuid);
      const types = listEncapTypes(ic, gateways);
      const switches = new Set(icSbIndexes.portByZone.find(uuid).map((port) => port.transit_switch));
      const [first] = gateways;
      return first === undefined || types.length === 0 ? [] : [{ name, first, gateways, types, switches }];
    });
    for (const [i, current] of zones.entries()) {
      for (const other of zones.slice(i + 1)) {
        const isJoined = [...current.switches].some((name) => other.switches.has(name));
        if (!isJoined || selectEncapType(current.types, other.types) !== null) continue;
        // Geneve is preferred. A gateway keeps its types, because its other tunnels use them.
        const [model, changed] = other.types.includes("geneve") ? [other, current] : [current, other];
        const wanted = model.types.includes("geneve") ? "geneve" : model.types[0];
        yield {
          zone: changed.name,
          // One change repairs the tunnels to all zones that have the wanted type.
          key: [wanted ?? ""],
          text:
            `zones ${current.name} and ${other.name} have no encapsulation type in common: ` +
            `${current.name} uses ${current.types.join(", ")}; ${other.name} uses ${other.types.join(", ")}`,
          rows: [changed.first, model.first].map(icGatewayRef),
          faults: [createFaultId("no-tunnel", null, [current.name, other.name].sort().join(" "))],
          fix: changed.gateways.map((gateway) =>
            chassisSettingFix(
              changed.name,
              gateway,
              `ovn-encap-type=${[wanted, ...listEncapTypes(ic, [gateway])].join()}`,
            ),
          ),
        };
      }
    }
  },
});
