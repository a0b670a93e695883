import type { FleetCheck } from "#core/doctor/framework/check";
import { listProbedDatabases, skipUnlessProbed } from "#core/doctor/shared/databases";

export const serverNotVerified: FleetCheck = {
  code: "IC0906",
  name: "server-not-verified",
  severity: "warning",
  title: "a server is believed whoever it is",
  requires: [],
  skipReason: skipUnlessProbed,
  *find(fleet) {
    for (const { zone, probe } of listProbedDatabases(fleet)) {
      if (!probe.unverified) continue;
      const remotes = probe.servers.map(({ remote }) => remote).filter((remote) => remote.startsWith("ssl:"));
      yield {
        zone,
        text: `${remotes.join(", ")}: --ca-cert is none, so whoever answers there is believed, and could be anybody`,
        rows: [],
        key: remotes.join(),
        fix: [],
      };
    }
  },
};
