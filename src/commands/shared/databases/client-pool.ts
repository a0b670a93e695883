// Clients of the databases that a command follows, each made when it is needed.

import { OvsdbClient } from "ovsdb-client-ts";
import type { DatabaseName, Schemas } from "#core/model/index";
import { SCHEMAS } from "#core/model/index";
import type { FleetClients } from "#core/state/fleet-monitor";
import type { IcClients } from "#core/status/wait-conditions";
import type { DatabaseEndpoint } from "./config-file.ts";
import type { EndpointOptions, FleetEndpoints } from "./endpoints.ts";
import { resolveFleetEndpoints } from "./endpoints.ts";

export class ClientPool {
  readonly #options: { readonly maxMessageSize?: number };
  readonly #clients: Pick<OvsdbClient, "close">[] = [];

  constructor({ maxMessageSize }: EndpointOptions) {
    this.#options = maxMessageSize === undefined ? {} : { maxMessageSize };
  }

  /** Begins to connect, to any server that has the rows, and goes on trying unless `retry` is false. */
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

  openIc({ icNb, icSb }: FleetEndpoints): IcClients {
    return { icNb: this.open("icNb", icNb), icSb: this.open("icSb", icSb) };
  }

  openAll(endpoints: FleetEndpoints): FleetClients {
    const zones = endpoints.zones.map(({ name, nb, sb }) => ({
      name,
      nb: nb && this.open("nb", nb),
      sb: sb && this.open("sb", sb),
    }));
    return { ...this.openIc(endpoints), zones };
  }

  async close(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}

/**
 * Runs something with clients, which are closed afterwards.
 *
 * @throws CommandError as `resolveFleetEndpoints`
 */
export async function withClients<T>(
  options: EndpointOptions,
  work: (clients: ClientPool, endpoints: FleetEndpoints) => Promise<T>,
): Promise<T> {
  const clients = new ClientPool(options);
  try {
    return await work(clients, resolveFleetEndpoints(options, process.env));
  } finally {
    await clients.close();
  }
}
