/** IC09: the servers of databases, and what their schemas have. */

import type { DoctorCheck, Finding, LoadedZone } from "../diagnostics/check.ts";
import type { DatabaseName } from "../model/index.ts";
import { DATABASE_NAMES, findMissingFeatures } from "../model/index.ts";
import { RECONCILERS } from "../reconcilers/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { CERTIFICATE_CHECKS } from "./certificates.ts";
import { CLUSTER_MEMBER_CHECKS } from "./cluster-members.ts";
import { createServerFinding, listDatabases, listServerStates } from "./databases.ts";
import { RELEASE_CHECKS } from "./release-bugs.ts";
import { CONVERSION_CHECKS } from "./schema-conversions.ts";

export const SERVER_CHECKS: readonly DoctorCheck[] = [
  {
    code: "IC0901",
    name: "schema-old",
    severity: "info",
    title: "a database's schema is old, which switches something off",
    brief: "schemas are older than this program, and some features are off",
    findIn: findOutdatedSchemas,
  },
  {
    code: "IC0902",
    name: "server-is-relay",
    severity: "warning",
    title: "a database that controllers lock is read through a relay",
    requires: [],
    find: findRelayServers,
  },
  {
    code: "IC0903",
    leadsTo: "IC0209",
    name: "server-without-quorum",
    severity: "error",
    title: "a database's server has lost the others of its cluster",
    requires: [],
    find: findDisconnectedServers,
  },
  ...CERTIFICATE_CHECKS,
  ...CLUSTER_MEMBER_CHECKS,
  ...CONVERSION_CHECKS,
  ...RELEASE_CHECKS,
];

/** Where controllers hold locks. */
const LOCK_DATABASES: readonly DatabaseName[] = ["sb", "icSb"];

const SCHEMA_FILES: Readonly<Record<DatabaseName, string>> = {
  nb: "ovn-nb.ovsschema",
  sb: "ovn-sb.ovsschema",
  icNb: "ovn-ic-nb.ovsschema",
  icSb: "ovn-ic-sb.ovsschema",
};

function* findOutdatedSchemas(
  { name, dumps, view }: LoadedZone,
  _planned: unknown,
  fleet: FleetState,
): Generator<Finding> {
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
          when: "a newer OVN is installed here",
        },
      ],
    };
  }
}

function* findRelayServers(fleet: FleetState): Generator<Finding> {
  for (const database of listDatabases(fleet)) {
    if (!LOCK_DATABASES.includes(database.reading.database)) continue;
    for (const { remote, state } of listServerStates(database.reading)) {
      if (state.model !== "relay") continue;
      const text =
        "is a relay, which grants locks that its source knows nothing of: a controller must not be told to use it";
      yield { ...createServerFinding(database, [remote], text), key: remote };
    }
  }
}

/** Servers are out of their cluster, or relays away from their source. */
function* findDisconnectedServers(fleet: FleetState): Generator<Finding> {
  for (const database of listDatabases(fleet)) {
    const states = listServerStates(database.reading);
    const cutOff = states.filter(({ state }) => !state.connected).map(({ remote }) => remote);
    if (cutOff.length === 0) continue;
    const what =
      cutOff.length === 1
        ? "has lost its cluster, or its source"
        : "have lost their cluster, or their source";
    const end =
      cutOff.length === states.length ? "no change is taken" : "what is read there may be out of date";
    yield createServerFinding(database, cutOff, `${what}: ${end}`);
  }
}
