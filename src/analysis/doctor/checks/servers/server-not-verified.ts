import { listProbedDatabases, skipUnlessProbed } from "#analysis/doctor/facts/servers/databases";
import { defineCheck } from "#analysis/doctor/model/check";

export const serverNotVerified = defineCheck({
  code: "IC0906",
  name: "server-not-verified",
  subject: "interconnection",
  severity: "warning",
  title: "server certificates are not verified",
  requires: [],
  readsOnlyServers: true,
  skipReason: skipUnlessProbed,
  *find(deployment) {
    for (const { zone, probe } of listProbedDatabases(deployment)) {
      if (!probe.unverified) continue;
      const remotes = probe.servers.map(({ remote }) => remote).filter((remote) => remote.startsWith("ssl:"));
      yield {
        zone,
        text: `${remotes.join(", ")}: the server certificate is not verified (--ca-cert=none), so the server can be impersonated`,
        rows: [],
        key: remotes,
        isShared: true,
        fix: [],
      };
    }
  },
});
