import {
  createServerFinding,
  listDatabases,
  listServerStates,
} from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import type { DatabaseName } from "#core/model/index";

/** Databases in which controllers hold locks. */
const LOCK_DATABASES: readonly DatabaseName[] = ["sb", "icSb"];

export const serverIsRelay = defineCheck({
  code: "IC0902",
  name: "server-is-relay",
  subject: "interconnection",
  severity: "warning",
  title: "an SB or IC-SB database is accessed through a relay, which does not share locks",
  requires: [],
  readsOnlyServers: true,
  *find(deployment) {
    for (const database of listDatabases(deployment)) {
      if (!LOCK_DATABASES.includes(database.reading.database)) continue;
      for (const { remote, state } of listServerStates(database.reading)) {
        if (state.model !== "relay") continue;
        const text =
          "is a relay and does not share locks with its upstream server, so controllers must not use it";
        yield { ...createServerFinding(database, [remote], text), key: [remote], isShared: true };
      }
    }
  },
});
