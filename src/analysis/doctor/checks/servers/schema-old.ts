import { defineCheck } from "#analysis/doctor/model/check";
import { convertSchemaFixes } from "#analysis/fixes/fixes";
import type { SchemaFeature, ZoneView } from "#core/model/index";
import { DATABASE_NAMES, findMissingFeatures, TRANSIT_ROUTERS_FEATURE } from "#core/model/index";
import { ADVERTISE_ADDRESS_SETS_OPTION, LEARN_ADDRESS_SETS_OPTION } from "#core/schema/keys/index";
import { ADDRESS_SETS_FEATURE, RECONCILERS, SERVICE_MONITORS_FEATURE } from "#core/sync/reconcilers/index";

/** Returns the optional features that are requested in a zone's configuration. */
function listRequestedFeatures(view: ZoneView): SchemaFeature[] {
  const { icNb, sb } = view;
  const sharesAddressSets = ADVERTISE_ADDRESS_SETS_OPTION.get(view) || LEARN_ADDRESS_SETS_OPTION.get(view);
  return [
    ...(sharesAddressSets ? [ADDRESS_SETS_FEATURE] : []),
    ...([...sb.Service_Monitor].some(({ remote }) => remote) ? [SERVICE_MONITORS_FEATURE] : []),
    ...(icNb.Transit_Router.size > 0 ? [TRANSIT_ROUTERS_FEATURE] : []),
  ];
}

export const schemaOld = defineCheck({
  code: "IC0901",
  name: "schema-old",
  subject: "interconnection",
  severity: "note",
  title: "an old database schema disables some features",
  *findIn({ name, dumps, view }, _planned, deployment) {
    const lacking = findMissingFeatures(view.schemas, RECONCILERS);
    const requested = findMissingFeatures(view.schemas, [{ features: listRequestedFeatures(view) }]);
    for (const database of DATABASE_NAMES) {
      const features = lacking.filter((feature) => feature.database === database);
      if (features.length === 0) continue;
      const isIc = database === "icNb" || database === "icSb";
      const dumpResult = isIc ? deployment.dumps[database] : dumps[database];
      yield {
        zone: isIc ? null : name,
        text: features.map(({ text }) => text).join("; "),
        rows: [],
        key: [database],
        verboseOnly: !requested.some((feature) => feature.database === database),
        fix: convertSchemaFixes(isIc ? null : name, [dumpResult]),
      };
    }
  },
});
