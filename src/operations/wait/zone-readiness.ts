/** Repeats the liveness analysis for `ovn-icctl wait`, and decides whether each zone is ready. */

import { setTimeout as delay } from "node:timers/promises";
import { dryRunZone } from "#analysis/doctor/dry-run/zone-dry-run";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isPresumedWorking } from "#core/connection/component-liveness";
import type { PoolLimits } from "#core/connection/connection-pool";
import type { DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { DEFAULT_TIMEOUT_MS } from "#core/connection/timeouts";
import { readZoneName } from "#core/connection/zone-name";
import { DATABASE_LABELS } from "#core/model/index";
import { describeCronJob } from "#core/model/liveness/cron-job";
import { formatCountedNoun } from "#core/util/counted-noun";
import type { DeploymentLiveness, ZoneLiveness } from "#deployment/liveness/liveness";
import { describeZoneComponent, listZoneComponents } from "#deployment/liveness/zone-components";
import { probeLiveness } from "#deployment/probes/probe-liveness";
import { needInterconnection, readDeployment } from "#deployment/reader/index";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import type { WaitResult, ZoneResults } from "./wait-conditions.ts";

/** The pause between two rounds of probes. OVSDB does not report when another client acquires a lock. */
const ROUND_INTERVAL_MS = 500;
/** The pause while all zones are ready, and only other conditions are unmet. */
const READY_ROUND_INTERVAL_MS = 5000;
/** The limits of a probe's timeout. A slower component is reported, and then found by a later round. */
const MIN_PROBE_TIMEOUT_MS = 1000;
const MAX_PROBE_TIMEOUT_MS = 5000;
/** The limits of the backoff between two increments in one zone. Each increment makes every chassis write. */
const MIN_INCREMENT_BACKOFF_MS = 1000;
const MAX_INCREMENT_BACKOFF_MS = 30_000;
/** The pause before a failed write test is repeated. */
const WRITE_TEST_INTERVAL_MS = 5000;

/** The functions through which `ZoneReadiness` contacts the servers. */
const READERS = { probeLiveness, readDeployment, readZoneName };

interface AwaitedZone {
  readonly name: string;
  result: WaitResult | null;
  /** The probe that incremented the sequence numbers, unless a component has stopped since then. */
  increment: ZoneLiveness | null;
  /** The earliest time of the next increment, on the clock of `performance.now`. */
  nextIncrementAt: number;
  backoffMs: number;
}

type LocatedZone = readonly [AwaitedZone, ZoneEndpoints];

/**
 * Probes a set of zones in rounds. A zone's sequence numbers are incremented once, as soon as a probe without
 * writes finds no fault. Later probes write nothing, and observe the acknowledgements of that increment.
 */
export class ZoneReadiness implements ZoneResults {
  readonly #endpoints: DeploymentEndpoints;
  readonly #zones: readonly AwaitedZone[];
  readonly #options: PoolLimits;
  readonly #readers: typeof READERS;
  readonly #listeners = new Set<() => void>();
  #running: Promise<void> | null = null;
  /** The latest write test since a running controller failed. `at` is on the clock of `performance.now`. */
  #writeTest: { readonly fault: WaitResult | null; readonly at: number } | null = null;

  constructor(
    endpoints: DeploymentEndpoints,
    names: readonly string[],
    options: PoolLimits,
    readers = READERS,
  ) {
    this.#endpoints = endpoints;
    this.#zones = names.map((name) => ({
      name,
      result: null,
      increment: null,
      nextIncrementAt: 0,
      backoffMs: MIN_INCREMENT_BACKOFF_MS,
    }));
    this.#options = options;
    this.#readers = readers;
  }

  get #limits(): PoolLimits {
    const { pool, timeout, signal } = this.#options;
    const limit = pool.allowForDistance(MAX_PROBE_TIMEOUT_MS);
    return { pool, signal, timeout: Math.min(Math.max(timeout, MIN_PROBE_TIMEOUT_MS), limit) };
  }

  getResult(zone: string): WaitResult | null {
    return this.#zones.find(({ name }) => name === zone)?.result ?? null;
  }

  /** The probes run only while there is a listener. */
  subscribe(listener: () => void): () => void {
    const notify = () => listener();
    this.#listeners.add(notify);
    this.#running ??= this.#run();
    return () => this.#listeners.delete(notify);
  }

  get #isActive(): boolean {
    return this.#listeners.size > 0 && !this.#limits.signal?.aborted;
  }

  async #run(): Promise<void> {
    while (this.#isActive) {
      await this.#runRound();
      const isReady = this.#zones.every(({ result }) => result?.state === "reached");
      await delay(isReady ? READY_ROUND_INTERVAL_MS : ROUND_INTERVAL_MS, undefined, { ref: false });
    }
    this.#running = null;
  }

  async #runRound(): Promise<void> {
    const due: LocatedZone[] = [];
    for (const [located, liveness] of await this.#probe(await this.#locateZones(), false)) {
      const [zone, endpoints] = located;
      const fault = judgeComponents(zone.name, liveness);
      const obstacle = fault ?? (await this.#judgeCronZone(endpoints, liveness));
      if (obstacle !== null) {
        // Discard the earlier increment if the zone waits for a run from cron, or if a component has stopped.
        // That run or the restarted component will make changes, which a new increment must confirm.
        if (fault === null || !isAwaitingResponses(liveness)) zone.increment = null;
        this.#publish(zone, obstacle);
      } else if (zone.increment !== null)
        this.#publish(zone, describeReadyZone(zone.name, liveness, zone.increment));
      else if (performance.now() >= zone.nextIncrementAt) due.push(located);
    }
    for (const [zone] of due) scheduleNextIncrement(zone);
    for (const [[zone], liveness] of await this.#probe(due, true)) {
      if (isAwaitingResponses(liveness)) zone.increment = liveness;
      this.#publish(
        zone,
        judgeComponents(zone.name, liveness) ?? describeReadyZone(zone.name, liveness, liveness),
      );
    }
  }

  /** Finds each zone by its label, or else by its name in NB. Publishes a result for the other zones. */
  async #locateZones(): Promise<LocatedZone[]> {
    const { zones: configured } = this.#endpoints;
    const findByLabel = (zone: string) => configured.find(({ name }) => name === zone);
    const names = this.#zones.every(({ name }) => findByLabel(name))
      ? []
      : await Promise.all(configured.map(({ nb }) => nb && this.#readers.readZoneName(nb, this.#limits)));
    const peers: AwaitedZone[] = [];
    const located = this.#zones.flatMap((zone): LocatedZone[] => {
      const { name } = zone;
      const found = findByLabel(name) ?? configured[names.indexOf(name)];
      if (found?.nb != null && found.sb !== null) return [[zone, { ...found, name }]];
      const error = found === undefined ? names.find((result) => result instanceof Error) : undefined;
      if (found === undefined && error === undefined && configured.length > 0) {
        peers.push(zone);
        return [];
      }
      const database = found?.sb == null ? "SB" : "NB";
      const reason = error?.message ?? `its ${database} is not configured`;
      const text = `cannot check zone ${name}: ${reason}`;
      this.#publish(zone, { state: "unknown", text, isFinal: error === undefined });
      return [];
    });
    await this.#probePeers(peers);
    return located;
  }

  /**
   * Probes the controllers of peers. A peer can be judged reliably only by incrementing nb_ic_cfg. Each round
   * first probes without writes. It then probes with an increment those peers that are not ready yet, or
   * whose active controller has changed.
   */
  async #probePeers(peers: readonly AwaitedZone[], increment = false): Promise<void> {
    if (peers.length === 0 || !this.#isActive) return;
    const options = {
      ...this.#limits,
      increment,
      allowsCronPeers: true,
      zones: peers.map(({ name }) => name),
    };
    const deployment = await this.#readers.probeLiveness({ ...this.#endpoints, zones: [] }, options);
    const fault = judgeDatabases(deployment);
    const due: AwaitedZone[] = [];
    for (const peer of peers) {
      const liveness = deployment.zones.find(({ zone }) => zone === peer.name);
      if (fault !== null || liveness === undefined) {
        peer.increment = null;
        this.#publish(peer, fault ?? { state: "missing", text: `zone ${peer.name} is not registered` });
      } else if (increment) {
        const result = judgePeer(peer.name, liveness.controller);
        peer.increment = result.state === "reached" ? liveness : null;
        this.#publish(peer, result);
      } else if (peer.increment?.activeController !== liveness.activeController) {
        if (performance.now() >= peer.nextIncrementAt) due.push(peer);
        else if (isPresumedWorking(liveness.controller))
          this.#publish(peer, judgePeer(peer.name, liveness.controller));
      }
    }
    due.forEach(scheduleNextIncrement);
    await this.#probePeers(due, true);
  }

  /** Returns the zones that could be probed, and publishes a result for the others. */
  async #probe(zones: readonly LocatedZone[], increment: boolean): Promise<[LocatedZone, ZoneLiveness][]> {
    if (zones.length === 0 || !this.#isActive) return [];
    const deployment = await this.#readers.probeLiveness(
      { ...this.#endpoints, zones: zones.map(([, endpoints]) => endpoints) },
      { ...this.#limits, increment, awaitsBacklog: true, zones: zones.map(([{ name }]) => name) },
    );
    const fault = judgeDatabases(deployment) ?? (increment ? null : await this.#findWriteFault(deployment));
    if (fault !== null) {
      for (const [zone] of zones) {
        zone.increment = null;
        this.#publish(zone, fault);
      }
      return [];
    }
    return zones.flatMap((located, i): [LocatedZone, ZoneLiveness][] => {
      const [zone] = located;
      const liveness = deployment.zones.find(
        (candidate) => candidate.configIndex === i && candidate.zone === zone.name,
      );
      if (liveness !== undefined) return [[located, liveness]];
      const text = `cannot check zone ${zone.name}: the NB configured for it has another NB_Global.name`;
      this.#publish(zone, { state: "unknown", text });
      return [];
    });
  }

  /**
   * Tests a write to the IC databases if a controller is running but does not work. A probe without writes
   * cannot distinguish a faulty controller from a database that cannot commit. The test is repeated only
   * while it fails. Returns the fault of the database, or null.
   */
  async #findWriteFault({ zones }: DeploymentLiveness): Promise<WaitResult | null> {
    if (
      !zones.some(({ controller }) => controller.state === "not-working" && controller.cause !== "stopped")
    ) {
      this.#writeTest = null;
      return null;
    }
    const last = this.#writeTest;
    if (last !== null && (last.fault === null || performance.now() < last.at + WRITE_TEST_INTERVAL_MS))
      return last.fault;
    // Without zones and controllers, no sequence number is incremented.
    const options = { ...this.#limits, increment: true, zones: [], controllers: [] };
    const fault = judgeDatabases(
      await this.#readers.probeLiveness({ ...this.#endpoints, zones: [] }, options),
    );
    this.#writeTest = { fault, at: performance.now() };
    return fault;
  }

  /**
   * Returns why a zone that runs `sync` from cron is not ready: its job is overdue, or changes may be
   * pending. Returns null if neither applies, or if the zone does not use cron.
   */
  async #judgeCronZone(
    zone: ZoneEndpoints,
    { activeController, cronJob }: ZoneLiveness,
  ): Promise<WaitResult | null> {
    // The text omits the age, because each new text is reported.
    if (cronJob?.state === "overdue")
      return {
        state: "missing",
        text: `the sync from cron in zone ${zone.name} is overdue: its last recorded success was at ${cronJob.lastRun}`,
      };
    if (activeController !== "cron") return null;
    const options = { pool: this.#options.pool, timeout: DEFAULT_TIMEOUT_MS, liveness: "none" } as const;
    const endpoints = { ...this.#endpoints, zones: [zone] };
    const deployment = await this.#readers.readDeployment(
      { endpoints, ...options, diagnosesSplit: true },
      needInterconnection(),
    );
    const loaded = deployment.loadedZones.get(zone.name);
    if (loaded === undefined) {
      const reason = listUnavailableDatabases(deployment)[0]?.reason ?? "its name has changed";
      return { state: "unknown", text: `cannot check zone ${zone.name} for pending changes: ${reason}` };
    }
    // If RBAC restricts the zone, ignore the changes that need the IC-SB lock. Such a zone never holds it.
    const { length } = dryRunZone(loaded).changes.filter(
      ({ needsLeader }) => !(needsLeader && loaded.view.restricted),
    );
    const text = `zone ${zone.name} runs sync from cron, and has ${formatCountedNoun(length, "pending change")}`;
    return length === 0 ? null : { state: "missing", text };
  }

  #publish(zone: AwaitedZone, result: WaitResult): void {
    zone.result = result;
    for (const listener of [...this.#listeners]) listener();
  }
}

function scheduleNextIncrement(zone: AwaitedZone): void {
  zone.nextIncrementAt = performance.now() + zone.backoffMs;
  zone.backoffMs = Math.min(2 * zone.backoffMs, MAX_INCREMENT_BACKOFF_MS);
}

/**
 * Decides whether a peer is ready. A controller that does not respond keeps the peer from being ready only if
 * it is known to be able to respond. Otherwise, the peer counts as ready, with a warning.
 */
function judgePeer(zone: string, liveness: ComponentLiveness): WaitResult {
  const text = `peer ${zone} is registered; its NB and SB were not checked`;
  if (isPresumedWorking(liveness)) return { state: "reached", text: `${text}; its controller responded` };
  const silence = describeZoneComponent({ zone, kind: "controller", chassis: null, liveness });
  if (liveness.cause === undefined) return { state: "reached", text, warning: silence };
  return { state: liveness.state === "unknown" ? "unknown" : "missing", text: silence };
}

function isUntestable(liveness: ComponentLiveness): boolean {
  return liveness.state === "unknown" && liveness.isUntestable === true;
}

/** Whether the controller and ovn-northd are running, so that they can still acknowledge an increment. */
function isAwaitingResponses({ controller, northd }: ZoneLiveness): boolean {
  return [controller, northd].every((liveness) =>
    liveness.state === "not-working"
      ? liveness.cause === "unresponsive"
      : isPresumedWorking(liveness) || isUntestable(liveness),
  );
}

/** Describes an IC database that is not known to work. No zone can pass on a change without both databases. */
function judgeDatabases(deployment: DeploymentLiveness): WaitResult | null {
  for (const database of ["icSb", "icNb"] as const) {
    const { state, text } = deployment[database].liveness;
    if (state !== "working")
      return { state: state === "unknown" ? state : "missing", text: `${DATABASE_LABELS[database]} ${text}` };
  }
  return null;
}

/** Describes the components that keep a zone from being ready. Returns null if all are ready. */
function judgeComponents(name: string, liveness: ZoneLiveness): WaitResult | null {
  const components = listZoneComponents({ name, liveness });
  const failed = components.filter((component) => component.liveness.state === "not-working");
  if (failed.length > 0) return { state: "missing", text: failed.map(describeZoneComponent).join("; ") };
  const unknown = components.find(
    (component) => component.liveness.state === "unknown" && !isUntestable(component.liveness),
  );
  return unknown === undefined ? null : { state: "unknown", text: describeZoneComponent(unknown) };
}

/** @param increment the probe that incremented the sequence numbers */
function describeReadyZone(name: string, liveness: ZoneLiveness, increment: ZoneLiveness): WaitResult {
  const { activeController, cronJob, gateways } = liveness;
  const { controller } = increment;
  const isCron = activeController === "cron";
  const isTested = !isCron && controller.state !== "unknown";
  const tested = gateways.filter((gateway) => isPresumedWorking(gateway.liveness)).length;
  const responders = [
    ...(isTested ? ["the controller"] : []),
    "ovn-northd",
    ...(tested === 0 ? [] : [formatCountedNoun(tested, "gateway")]),
  ];
  const untested = gateways.length - tested;
  const facts = [
    ...(cronJob ? [`sync runs from cron ${describeCronJob(cronJob)}`] : []),
    ...(isCron ? ["no changes are pending"] : []),
    `${responders.join(", ").replace(/, (?!.*, )/, " and ")} responded`,
    ...(untested === 0 ? [] : [`${formatCountedNoun(untested, "gateway")} not tested`]),
  ];
  const text = `zone ${name}: ${facts.join("; ")}`;
  if (isTested || (isCron && cronJob?.state !== "unknown")) return { state: "reached", text };
  const warning = describeZoneComponent({
    zone: name,
    kind: "controller",
    chassis: null,
    liveness: controller,
  });
  return { state: "reached", text, warning };
}
