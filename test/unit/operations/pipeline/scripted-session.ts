/** A session on the states of a `DeploymentFixture`, with scripted probes and simulated time. */
import { MemoryDatabase } from "ovsdb-client-ts";
import { onTestFinished, vi } from "vitest";
import { SCHEMAS } from "#core/model/index";
import type { TimedWait } from "#core/util/clock";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeSession } from "#operations/pipeline/index";
import type { Probed } from "#operations/pipeline/plan/probe-components";
import { STOPPED } from "#test/harness/analysis/deployment-fixture";
import type { LivenessScript } from "../liveness-results.ts";
import { buildLiveness } from "../liveness-results.ts";

type ProbeOptions = Parameters<ChangeSession["probe"]>[0];

export class ScriptedSession {
  liveness: LivenessScript;
  /** The simulated time in milliseconds. Only a wait for a change of the databases advances it. */
  now = 0;
  /** Called after each wait for a change of the databases. */
  onWait = () => {};
  catchUp = async () => {};
  /** The error with which each write fails. */
  writeError: Error | null = null;
  readonly probes: ProbeOptions[] = [];
  readonly waits: TimedWait[] = [];
  /** Receives the writes. The states do not include its rows. */
  readonly nb = new MemoryDatabase(SCHEMAS.nb);
  readonly endpoints;
  readonly live = {
    watcher: {
      version: 0,
      next: async (deadline: number) => {
        this.now = deadline;
        this.onWait();
      },
    },
  };
  readonly pool = {
    allowForDistance: (milliseconds: number) => milliseconds,
    clock: {
      startWait: (wait: TimedWait) => {
        this.waits.push(wait);
        return () => this.now;
      },
    },
  };
  #state: DeploymentState;

  constructor(state: DeploymentState, liveness: LivenessScript = {}) {
    this.#state = state;
    this.liveness = liveness;
    this.endpoints = { zones: state.dumps.zones.map(({ name }) => ({ name, nb: null, sb: null })) };
    const clock = vi.spyOn(performance, "now").mockImplementation(() => this.now);
    onTestFinished(() => clock.mockRestore());
  }

  /** This object, which has the members that the probes and the verification use. */
  get session(): ChangeSession {
    return this as unknown as ChangeSession;
  }

  setState(state: DeploymentState): void {
    this.#state = state;
    this.live.watcher.version++;
  }

  deployment(): DeploymentState {
    return this.#state;
  }

  async refresh(): Promise<DeploymentState> {
    return this.#state;
  }

  async probe(options: ProbeOptions) {
    this.probes.push(options);
    const configured = this.endpoints.zones.map(({ name }) => name);
    return buildLiveness(this.liveness, configured, options);
  }

  openTarget() {
    if (this.writeError !== null) throw this.writeError;
    const transaction = () => this.nb.transaction();
    return { replica: { subscribe: () => () => {}, synced: async () => {}, transaction } };
  }
}

/** Returns a fault of a required component. Default: the controller has stopped. */
export function buildFault(zone: string, properties: Partial<Probed> = {}): Probed {
  return {
    zone,
    configIndex: Number(zone.at(-1)) - 1,
    kind: "controller",
    isRequired: true,
    changesFlows: true,
    liveness: STOPPED,
    runsFromCron: false,
    isIcSbFault: false,
    ...properties,
  };
}
