import { detectForeignIcDatabases } from "#analysis/doctor/facts/zones/foreign-ic-databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { isPortInEveryZone } from "#core/model/transit/transit-ports";

export const switchUnused = defineCheck({
  code: "IC0303",
  name: "switch-unused",
  subject: "interconnection",
  severity: "note",
  title: "a transit switch connects fewer than two zones",
  *find({ ic }, rawDeployment) {
    // If a zone appears to use a different IC-SB (check IC0211), its ports are probably registered there, and
    // the transit switches only seem to be unused.
    if (detectForeignIcDatabases(rawDeployment).length > 0) return;
    for (const { _uuid: uuid, name } of ic.icNb.Transit_Switch) {
      const ports = ic.icSbIndexes.portBySwitch.find(name);
      const zones = new Set(ports.map((port) => port.availability_zone));
      const spansZones = ports.some((port) => isPortInEveryZone(ic, port.logical_port));
      if (zones.size > 1 || spansZones) continue;
      const [only] = zones;
      const what =
        only === undefined
          ? "is unused: no zone has a port on it"
          : `connects only one zone (${ic.icSb.Availability_Zone.get(only)?.name ?? "?"})`;
      yield {
        zone: null,
        text: `transit switch ${name} ${what}`,
        rows: [{ database: "icNb", table: "Transit_Switch", uuid, name }],
        // Every new switch is unused at first, so deleting it is not suggested.
        fix: [],
      };
    }
  },
});
