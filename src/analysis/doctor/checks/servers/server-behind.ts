import {
  createServerFinding,
  listProbedDatabases,
  skipUnlessProbed,
} from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";
import { formatCountedNoun } from "#core/util/counted-noun";

export const serverBehind = defineCheck({
  code: "IC0908",
  name: "server-behind",
  subject: "interconnection",
  severity: "warning",
  degrades: "redundancy-lost",
  title: "a cluster member lags behind the others",
  requires: [],
  readsOnlyServers: true,
  skipReason: skipUnlessProbed,
  *find(deployment) {
    for (const database of listProbedDatabases(deployment)) {
      const { servers, index } = database.probe;
      for (const { remote, state } of servers) {
        const lag = (index ?? 0) - (state?.index ?? index ?? 0);
        // Skip disconnected servers, because check IC0903 reports them.
        if (lag <= 0 || state?.connected !== true) continue;
        yield {
          ...createServerFinding(
            database,
            [remote],
            `is ${formatCountedNoun(lag, "change")} behind the other servers`,
          ),
          key: [remote],
          isShared: true,
        };
      }
    }
  },
});
