/** The datasets for the sync benchmark, and the steps to run on each dataset. */

import type { Dataset } from "./dataset.ts";
import type { StepName } from "./steps.ts";

export interface SyncScenario {
  readonly name: string;
  readonly dataset: Dataset;
  /** The steps that run after the cold start, in order. */
  readonly steps: readonly StepName[];
  /** Whether the scenario is slow. A slow scenario runs only when it is selected by name or with `--full`. */
  readonly large: boolean;
  /**
   * Whether the scenario runs with every `--against` program by default. Other scenarios run only with the
   * first `--against` program.
   */
  readonly primary: boolean;
}

const PRIMARY_SCENARIOS = ["R=1000", "R=100000", "ten-of-1000", "unrelated", "cloud", "gateway"];
const ROUTES_PER_ROUTER = 100;
const CONVERGENCE_ROUTERS = 20;
const ALL_STEPS: readonly StepName[] = ["route", "network", "filter", "bursts", "warm"];

const DEFAULT_DATASET: Dataset = {
  switches: 10,
  attached: 10,
  routes: 0,
  samePrefixes: false,
  ipv6: false,
  ownRoutes: 0,
  otherZones: 1,
  portsPerZone: 1,
  unrelated: 0,
  remoteBindings: false,
};

function defineScenario(
  name: string,
  dataset: Partial<Dataset>,
  steps: readonly StepName[],
  large: boolean,
): SyncScenario {
  const all = { ...DEFAULT_DATASET, ...dataset };
  const primary = PRIMARY_SCENARIOS.includes(name);
  return { name, dataset: { ...all, attached: dataset.attached ?? all.switches }, steps, large, primary };
}

/** Returns a scenario with `count` routes, 100 per router. */
export function createRouteScenario(count: number): SyncScenario {
  const switches = Math.max(1, Math.round(count / ROUTES_PER_ROUTER));
  return defineScenario(`R=${count}`, { switches, routes: count }, ALL_STEPS, count > 10_000);
}

/** Returns a zone for the convergence benchmark. With `aggregates`, each router learns a single route. */
export function createConvergenceDataset(routes: number, aggregates: boolean): Dataset {
  const switches = CONVERGENCE_ROUTERS;
  const topology = { ...DEFAULT_DATASET, switches, attached: switches, northd: true };
  return { ...topology, routes: aggregates ? switches : routes, aggregates };
}

/** The ordinary changes of a cloud. */
export const CLOUD_SCENARIO = defineScenario(
  "cloud",
  { switches: 200, routes: 10_000, ownRoutes: 5, otherZones: 5, unrelated: 10_000, remoteBindings: true },
  [
    "route",
    "own-route",
    "remote-port",
    "switch",
    "local-failover",
    "vm-port",
    "router",
    "hypervisor",
    "local-port",
  ],
  false,
);

/** 10,000 remote ports on one gateway. */
export const GATEWAY_SCENARIO = defineScenario(
  "gateway",
  { switches: 10, routes: 100, portsPerZone: 1000, remoteBindings: true },
  ["gateway", "failover"],
  false,
);

export const SCENARIOS: readonly SyncScenario[] = [
  createRouteScenario(1000),
  createRouteScenario(10_000),
  defineScenario("many-per-router", { switches: 10, routes: 10_000 }, ["route"], false),
  CLOUD_SCENARIO,
  GATEWAY_SCENARIO,
  defineScenario("zones", { switches: 1, routes: 1000, otherZones: 50, portsPerZone: 100 }, ["route"], false),
  ...[300, 3000].map((loadBalancers) =>
    defineScenario(`LB=${loadBalancers}`, { routes: 1000, loadBalancers }, ["route"], false),
  ),
  defineScenario("tenants", { switches: 1000, routes: 20_000, samePrefixes: true }, ["route", "warm"], true),
  defineScenario("ipv6", { switches: 200, routes: 20_000, ipv6: true }, ["route", "warm"], true),
  defineScenario("advertising", { switches: 200, ownRoutes: 100 }, ["network"], true),
  defineScenario("unrelated", { switches: 100, routes: 10_000, unrelated: 200_000 }, ["route"], true),
  defineScenario("ten-of-1000", { switches: 1000, attached: 10, routes: 100_000 }, ["route"], true),
  { ...createRouteScenario(50_000), steps: ["route", "warm"] },
  createRouteScenario(100_000),
  defineScenario("T=100", { switches: 100, routes: 100_000 }, ["route"], true),
];
