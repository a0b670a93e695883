import type { ZoneCheck } from "#core/doctor/framework/check";
import type { DatabaseName } from "#core/model/index";
import { DATABASE_NAMES, findMissingFeatures } from "#core/model/index";
import { RECONCILERS } from "#core/reconcilers/index";

const SCHEMA_FILES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nb.ovsschema",
  sb: "ovn-sb.ovsschema",
  icNb: "ovn-ic-nb.ovsschema",
  icSb: "ovn-ic-sb.ovsschema",
};

export const schemaOld: ZoneCheck = {
  code: "IC0901",
  name: "schema-old",
  severity: "info",
  title: "an old database schema disables some features",
  brief: "some features are disabled because the database schemas are old",
  *findIn({ name, dumps, view }, _planned, fleet) {
    const lacking = findMissingFeatures(view.schemas, RECONCILERS);
    for (const database of DATABASE_NAMES) {
      const features = lacking.filter((one) => one.database === database);
      if (features.length === 0) continue;
      const isIc = database === "icNb" || database === "icSb";
      const dumpResult = isIc ? fleet.dumps[database] : dumps?.[database];
      const remote = dumpResult?.remote ?? "REMOTE";
      yield {
        zone: isIc ? null : name,
        text: features.map(({ text }) => text).join("; "),
        rows: [],
        key: isIc ? database : `${name} ${database}`,
        fix: [
          {
            zone: isIc ? null : name,
            argv: ["ovsdb-client", "convert", remote, `/usr/share/ovn/${SCHEMA_FILES[database]}`],
            condition: "a newer OVN release is installed on this host",
          },
        ],
      };
    }
  },
};
