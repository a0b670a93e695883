/** A few routing domains whose health is evaluated together. */

import type { DoctorCheck } from "#analysis/doctor/index";
import { DOCTOR_CHECKS, FindingConfirmer } from "#analysis/doctor/index";
import type { Steps } from "#core/util/steps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listDependencies } from "./dependencies.ts";
import type { EvaluationInput } from "./evaluation-unit.ts";
import { EvaluationUnit } from "./evaluation-unit.ts";
import type { HealthSummary } from "./health-summary.ts";
import { summarizeHealth } from "./health-summary.ts";
import { SavedState } from "./saved-state.ts";

const DOMAIN_CHECKS = DOCTOR_CHECKS.filter(({ readsOnlyServers }) => !readsOnlyServers);

/** The starting points of the search for routing domains, as in a `DomainSelector`. */
export type DomainSeeds = Record<"switches" | "routers", readonly string[]>;

/** Lists all transit switches, transit routers and logical routers of a state, including the remains of deleted ones. */
export function listSeeds(deployment: DeploymentState): DomainSeeds {
  const { icNb, icSb } = deployment.ic;
  const views = [...deployment.withOptionalIc().loadedZones.values()];
  const indexes = [
    icNb.Transit_Switch.index("name"),
    icNb.Transit_Router.index("name"),
    ...[icSb.Datapath_Binding, icSb.Port_Binding, icSb.Route].map((table) => table.index("transit_switch")),
    ...views.map(({ view }) => view.nbIndexes.switchByTransitSwitch),
  ];
  const switches = new Set<string>();
  for (const index of indexes) for (const key of index.keys()) switches.add(String(key));
  return {
    switches: [...switches],
    routers: views.flatMap(({ name, view }) =>
      Array.from(view.nb.Logical_Router, ({ _uuid }) => `${name}/${_uuid}`),
    ),
  };
}

export interface ShardResult {
  readonly health: HealthSummary;
  /** The rows that were evaluated; null if they have no paths. */
  readonly saved: SavedState | null;
}

export class Shard extends EvaluationUnit<ShardResult> {
  override seeds: DomainSeeds | null;
  /** The seeds that the last evaluation reached. */
  members: DomainSeeds = { switches: [], routers: [] };
  /**
   * The last result for which both IC databases were read. During an outage, it names the objects whose state is
   * unknown, such as the paths to peers. It is also a baseline for the first result after the outage.
   */
  resultWithIc: ShardResult | null = null;
  protected override listDependencies = listDependencies;
  readonly #checks: readonly DoctorCheck[];
  readonly #tracker: FindingConfirmer;

  /** @param timeout how long a change may be pending */
  constructor(seeds: DomainSeeds | null, timeout: number, checks = DOMAIN_CHECKS) {
    super();
    this.seeds = seeds;
    this.#checks = checks;
    this.#tracker = new FindingConfirmer(timeout, { withoutPaths: checks !== DOMAIN_CHECKS });
  }

  /** Checks whether an outage requires the shard to stay, with all of its seeds, so that `resultWithIc` is not lost. */
  awaitsIc({ hasIc }: DeploymentState): boolean {
    return !hasIc && this.resultWithIc !== null;
  }

  protected override *analyze({ deployment, unscoped, inputs, now }: EvaluationInput): Steps<ShardResult> {
    if (this.seeds !== null) {
      const { switches, routers } = listSeeds(deployment);
      // These switches were read only to decide the assertions of other switches. They must not become
      // members, so that another shard evaluates their own assertions.
      const asserted = new Set(deployment.scope?.assertedTransits);
      this.members = { switches: switches.filter((name) => !asserted.has(name)).sort(), routers };
    }
    const observation = yield* this.#tracker.observeInSteps(deployment, this.#checks, now);
    yield;
    const health = yield* summarizeHealth(deployment, unscoped, observation, inputs.mutes);
    this.expiresAt = observation.expiresAt;
    return { health, saved: health.paths.length > 0 ? new SavedState(deployment, unscoped) : null };
  }
}
