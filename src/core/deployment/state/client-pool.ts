import { OvsdbClient } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { DatabaseEndpoint, FleetEndpoints } from "./endpoints.ts";
import type { FleetClients, IcClients } from "./fleet-monitor.ts";

/** Creates OVSDB clients on demand, and closes all of them at once. */
export class ClientPool {
  readonly #options: { readonly maxMessageSize?: number };
  readonly #clients: Pick<OvsdbClient, "close">[] = [];

  constructor({ maxMessageSize }: { readonly maxMessageSize?: number | undefined }) {
    this.#options = maxMessageSize === undefined ? {} : { maxMessageSize };
  }

  /**
   * Starts a client that can connect to any cluster member. The client reconnects unless `retry` is false.
   */
  open<D extends DatabaseName>(
    database: D,
    { remotes, tls }: DatabaseEndpoint,
    retry = true,
  ): OvsdbClient<Schemas[D]> {
    const client = new OvsdbClient<Schemas[D]>({
      remotes,
      tls,
      schema: SCHEMAS[database],
      leaderOnly: false,
      retry,
      ...this.#options,
    });
    this.#clients.push(client);
    client.start();
    return client;
  }

  openIc({ icNb, icSb }: FleetEndpoints, retry = true): IcClients {
    return { icNb: this.open("icNb", icNb, retry), icSb: this.open("icSb", icSb, retry) };
  }

  openAll(endpoints: FleetEndpoints, retry = true): FleetClients {
    const zones = endpoints.zones.map(({ name, nb, sb }) => ({
      name,
      nb: nb && this.open("nb", nb, retry),
      sb: sb && this.open("sb", sb, retry),
    }));
    return { ...this.openIc(endpoints, retry), zones };
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}
