import { defineCheck } from "#analysis/doctor/model/check";
import { inspectionFix } from "#analysis/fixes/fixes";
import { chassisRef } from "#core/model/index";
import { getNorthdVersion } from "#core/model/releases/releases";
import {
  CT_LABEL_FLUSH_FEATURE_KEY,
  CT_STATE_SAVE_FEATURE_KEY,
  FDB_TIMESTAMP_FEATURE_KEY,
  IS_INTERCONN_KEY,
  IS_REMOTE_KEY,
  PORT_UP_FEATURE_KEY,
} from "#core/schema/keys/index";
import type { Chassis } from "#core/schema/sb";
import { compareNatural } from "#core/util/natural-order";
import { summarizeNames } from "#core/util/summarize-names";
import { hostsInterconnectedVm } from "#deployment/domains/late-hypervisors";

/**
 * Sets of feature keys, newest first, and a version from which every ovn-controller writes each set. Only the
 * presence of a key counts, because a value can depend on the datapath. A backported key is no evidence by itself.
 */
const FEATURES = [
  { keys: [CT_LABEL_FLUSH_FEATURE_KEY, CT_STATE_SAVE_FEATURE_KEY], since: "25.09.0" },
  { keys: [CT_LABEL_FLUSH_FEATURE_KEY], since: "25.03.0" },
  { keys: [FDB_TIMESTAMP_FEATURE_KEY], since: "23.09.0" },
  { keys: [PORT_UP_FEATURE_KEY], since: "22.03.0" },
];

export const chassisOutdated = defineCheck({
  code: "IC0111",
  name: "chassis-outdated",
  subject: "interconnection",
  severity: "warning",
  degrades: "chassis-outdated",
  title: "ovn-controller on a chassis is older than ovn-northd",
  requires: [],
  inChange: { validation: "skip" },
  *findIn({ name: zone, view }, _planned, deployment) {
    const version = getNorthdVersion(view);
    if (version === null) return;
    const outdated = [...view.sb.Chassis]
      .filter((chassis) => !IS_REMOTE_KEY.get(chassis) && isOlderThan(chassis, version))
      .filter((chassis) => IS_INTERCONN_KEY.get(chassis) || hostsInterconnectedVm(deployment, view, chassis))
      .sort((left, right) => compareNatural(left.name, right.name));
    const [first] = outdated;
    if (first === undefined) return;
    const names = summarizeNames(
      "chassis",
      outdated.map(({ name }) => name),
      "chassis",
    ).join();
    yield {
      zone,
      text: `ovn-controller on ${names} is older than ovn-northd ${version}, and may drop all packets; upgrade it`,
      rows: outdated.map(chassisRef),
      // The monitor evaluates routing domains separately, and their findings must merge.
      key: [],
      fix: [{ ...inspectionFix(zone, "ovn-controller", "--version"), host: first.hostname || first.name }],
    };
  },
});

/**
 * Checks whether the features of a chassis prove that it is older than a version. Only its newest feature counts,
 * because OVN stops announcing old ones. A development version, such as 25.03.90, may predate the features of the next
 * release, so it needs only those of its branch.
 */
function isOlderThan(chassis: Chassis, version: string): boolean {
  const newest = FEATURES.findIndex(({ keys }) => keys.every((key) => key.has(chassis)));
  return newest > 0 && FEATURES.slice(0, newest).some(({ since }) => compareNatural(version, since) >= 0);
}
