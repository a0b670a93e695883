/**
 * Runs the controller with the schemas of seven releases, in pairwise combinations across the four databases.
 * There must be no errors, and each feature must work if and only if its tables and columns exist.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { OvsSchema } from "ovsdb-client-ts";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterEach, describe, expect, it } from "vitest";
import { startStandalone } from "#client/test/fixtures/index";
import type { DatabaseName } from "#core/model/tables/databases";
import { DATABASE_NAMES, SCHEMAS } from "#core/model/tables/databases";
import { Controller } from "#core/sync/controller/controller";
import { CONTROLLER_RULES } from "#core/sync/reconcilers/registry";
import { listPendingWrites, waitForReplicas } from "#test/harness/controllers";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { fillIcDatabases, fillZone, MixedSchemaDeployment } from "./mixed-schema-deployment.ts";

const DIRECTORY = join(import.meta.dirname, "../../../harness/schemas");
/** The controller reads the same columns in OVN main as in 26.09.0. */
const releases = readdirSync(DIRECTORY).filter((name) => name.endsWith(".json") && name !== "26.09.90.json");
const schemas: Record<DatabaseName, OvsSchema>[] = releases.map((name) =>
  JSON.parse(readFileSync(join(DIRECTORY, name), "utf8")),
);
const count = releases.length;
/**
 * The combinations to test, built from two orthogonal Latin squares. Because the number of releases is prime,
 * every pair of databases is tested with every pair of releases.
 */
const matrix = Array.from({ length: count * count }, (_, n) => {
  const [i, j] = [Math.floor(n / count), n % count];
  return { nb: i, sb: j, icNb: (i + j) % count, icSb: (i + 2 * j) % count };
});

type Combination = (typeof matrix)[number];
async function startDeployment(combination: Combination): Promise<MixedSchemaDeployment> {
  const chosen = DATABASE_NAMES.map((name) => schemas[combination[name]]?.[name] ?? SCHEMAS[name]);
  const [first = SCHEMAS.nb, ...rest] = chosen;
  const server = await startStandalone({ schema: first, extraSchemas: rest });
  const clients = DATABASE_NAMES.map(
    async (name) =>
      [name, await OvsdbClient.connect({ remotes: server.remote, database: SCHEMAS[name].name })] as const,
  );
  const [nb, sb, icNb, icSb] = (await Promise.all(clients)).map(([, client]) => client);
  if (nb === undefined || sb === undefined || icNb === undefined || icSb === undefined)
    throw new Error("no client");
  return new MixedSchemaDeployment(server, { nb, sb, icNb, icSb });
}

interface Expectation {
  readonly on: (deployment: MixedSchemaDeployment) => boolean;
  readonly seen: (deployment: MixedSchemaDeployment) => Promise<boolean>;
}

const always = () => true;
const supportsServiceMonitors = (deployment: MixedSchemaDeployment) =>
  deployment.has("icSb", "Service_Monitor") && deployment.has("sb", "Service_Monitor", "ic_learned");
const supportsAddressSets = (deployment: MixedSchemaDeployment) =>
  deployment.has("icSb", "Address_Set") && deployment.has("sb", "Address_Set", "options");
const supportsTransitRouters = (deployment: MixedSchemaDeployment) =>
  deployment.has("icNb", "Transit_Router") && deployment.has("icSb", "Datapath_Binding", "nb_ic_uuid");
const supportsDynamicOrigin = (deployment: MixedSchemaDeployment) =>
  deployment.allows("icSb", "Route", "origin", "connected-dynamic");

/** For each feature, the required schema and a function that checks whether the feature works. */
const FEATURES: Readonly<Record<string, Expectation>> = {
  zones: { on: always, seen: (deployment) => deployment.found("icSb", "Availability_Zone", '"az1"') },
  "local gateways": { on: always, seen: (deployment) => deployment.found("icSb", "Gateway", '"gw1"') },
  "remote gateways": {
    on: always,
    seen: (deployment) => deployment.found("sb", "Chassis", '"gw2"', "is-remote"),
  },
  "transit switches": {
    on: always,
    seen: (deployment) => deployment.found("nb", "Logical_Switch", "requested-tnl-key", "16711682"),
  },
  "local ports": {
    on: always,
    seen: (deployment) => deployment.found("icSb", "Port_Binding", "ts1-lr1", "169.254.100.1/24"),
  },
  "remote ports": {
    on: always,
    seen: (deployment) => deployment.found("nb", "Logical_Switch_Port", "ts1-lr2", '"77"'),
  },
  "port chassis": {
    on: always,
    seen: async (deployment) =>
      deployment.found("sb", "Port_Binding", "ts1-lr2", await deployment.uuid("sb", "Chassis", "gw2")),
  },
  "static routes": {
    on: always,
    seen: (deployment) => deployment.found("icSb", "Route", "172.16.0.0/16", '"t1"'),
  },
  "connected routes": { on: always, seen: (deployment) => deployment.found("icSb", "Route", "10.0.1.1/24") },
  "learned routes": {
    on: always,
    seen: (deployment) =>
      deployment.found("nb", "Logical_Router_Static_Route", "10.0.2.0/24", "ic-learned-route"),
  },
  "datapath types": {
    on: (deployment) => deployment.has("icSb", "Datapath_Binding", "type"),
    seen: (deployment) => deployment.found("icSb", "Datapath_Binding", '"ts1"', '"transit-switch"'),
  },
  "port types": {
    on: (deployment) => deployment.has("icSb", "Port_Binding", "type"),
    seen: (deployment) => deployment.found("icSb", "Port_Binding", '"ts1-lr1"', '"transit-switch-port"'),
  },
  "load balancer routes": {
    on: (deployment) => deployment.allows("icSb", "Route", "origin", "loadbalancer"),
    seen: (deployment) => deployment.found("icSb", "Route", "172.30.0.1/32", '"loadbalancer"'),
  },
  "dynamic routes": {
    on: (deployment) => deployment.has("sb", "Learned_Route"),
    seen: (deployment) => deployment.found("icSb", "Route", "10.77.0.0/16"),
  },
  "dynamic routes' own origin": {
    on: (deployment) => deployment.has("sb", "Learned_Route") && supportsDynamicOrigin(deployment),
    seen: (deployment) => deployment.found("icSb", "Route", "10.77.0.0/16", '"connected-dynamic"'),
  },
  "transit routers": {
    on: supportsTransitRouters,
    seen: (deployment) => deployment.found("nb", "Logical_Router", "interconn-tr"),
  },
  "transit router ports": {
    on: supportsTransitRouters,
    seen: (deployment) => deployment.found("nb", "Logical_Router_Port", '"trp1"', "interconn-tr"),
  },
  "transit switch ports": {
    on: (deployment) => deployment.has("icNb", "Transit_Switch_Port"),
    seen: (deployment) => deployment.found("nb", "Logical_Switch_Port", '"tsp1"', "interconn-tsp"),
  },
  "advertised service monitors": {
    on: supportsServiceMonitors,
    seen: (deployment) => deployment.found("icSb", "Service_Monitor", '"vm2"', '"az2"'),
  },
  "learned service monitors": {
    on: supportsServiceMonitors,
    seen: (deployment) => deployment.found("sb", "Service_Monitor", '"10.0.2.1"', '"ic_learned":true'),
  },
  "advertised address sets": {
    on: supportsAddressSets,
    seen: (deployment) => deployment.found("icSb", "Address_Set", '"as1"'),
  },
  "learned address sets": {
    on: supportsAddressSets,
    seen: (deployment) => deployment.found("nb", "Address_Set", '"as2"'),
  },
  "sequence numbers": {
    on: (deployment) =>
      deployment.has("icNb", "IC_NB_Global", "nb_ic_cfg") &&
      deployment.has("icSb", "IC_SB_Global", "nb_ic_cfg") &&
      deployment.has("icSb", "Availability_Zone", "nb_ic_cfg"),
    seen: (deployment) => deployment.found("icSb", "Availability_Zone", '"az1"', '"nb_ic_cfg":7'),
  },
};

const titles = matrix.map((combination) => {
  const parts = DATABASE_NAMES.map((name) => `${name} ${releases[combination[name]]?.replace(".json", "")}`);
  return [parts.join(", "), combination] as const;
});

describe("schemas of different releases", { timeout: WAIT_TIMEOUT_MS }, () => {
  let deployment: MixedSchemaDeployment | undefined;
  let controller: Controller | undefined;

  afterEach(async () => {
    await controller?.close();
    await Promise.all(Object.values(deployment?.clients ?? {}).map((client) => client.close()));
    await deployment?.server.stop();
  }, WAIT_TIMEOUT_MS);

  it.each(titles)("%s", async (_title, combination) => {
    deployment = await startDeployment(combination);
    await fillIcDatabases(deployment);
    await fillZone(deployment);
    const { remote } = deployment.server;
    const refused: string[] = [];
    controller = new Controller({
      remotes: { nb: remote, sb: remote, icNb: remote, icSb: remote },
      rules: CONTROLLER_RULES,
      onRejected: (transaction, outcome) => refused.push(`${transaction.database}: ${outcome.text}`),
    });
    controller.start();
    const { scheduler: engine } = controller;
    await controller.waitUntil(
      () => engine.settled || engine.problems.length > 0,
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
    await waitUntilSettled(controller);
    expect(refused).toEqual([]);
    expect(listPendingWrites(controller)).toEqual([]);
    const seen: Record<string, boolean> = {};
    const expected: Record<string, boolean> = {};
    for (const [name, feature] of Object.entries(FEATURES)) {
      expected[name] = feature.on(deployment);
      seen[name] = await feature.seen(deployment);
    }
    expect(seen).toEqual(expected);
  });
});

/** Waits until the controller has received the updates for its own writes and has no pending writes. */
async function waitUntilSettled(controller: Controller): Promise<void> {
  for (let before = -1; before !== controller.scheduler.counters.committed; ) {
    before = controller.scheduler.counters.committed;
    await waitForReplicas(controller);
    await controller.waitUntil(() => controller.settled, AbortSignal.timeout(WAIT_TIMEOUT_MS));
  }
}
