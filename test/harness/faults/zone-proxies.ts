/**
 * The proxies between one controller and its databases. Tests use the proxies to drop or stall connections
 * and to observe writes.
 */
import type { ForwardedMessage, Proxy as Gate } from "#client/test/fixtures/proxy";
import { startProxy } from "#client/test/fixtures/proxy";
import type { DatabaseName } from "#core/model/tables/databases";
import { DATABASE_NAMES } from "#core/model/tables/databases";
import type { ZoneRemotes } from "../databases/names.ts";
import { toDatabaseId } from "../databases/names.ts";
import type { FaultDatabaseId, FaultZoneName } from "./fault-deployment.ts";

export interface ZoneProxies {
  readonly zone: FaultZoneName;
  readonly proxies: { readonly [D in DatabaseName]: Gate };
  readonly remotes: ZoneRemotes;
  onMessage(listener: (database: DatabaseName, message: ForwardedMessage) => void): void;
  stop(): Promise<void>;
}

export async function startZoneProxies(
  zone: FaultZoneName,
  remote: (database: FaultDatabaseId) => string,
  tcp = false,
): Promise<ZoneProxies> {
  const start = (name: DatabaseName) => startProxy({ target: remote(toDatabaseId(zone, name)), tcp });
  const [nb, sb, icNb, icSb] = await Promise.all([start("nb"), start("sb"), start("icNb"), start("icSb")]);
  const proxies = { nb, sb, icNb, icSb };
  return {
    zone,
    proxies,
    remotes: { nb: nb.remote, sb: sb.remote, icNb: icNb.remote, icSb: icSb.remote },
    onMessage(listener) {
      for (const name of DATABASE_NAMES) proxies[name].onMessage((message) => listener(name, message));
    },
    async stop() {
      await Promise.all(DATABASE_NAMES.map((name) => proxies[name].stop()));
    },
  };
}
