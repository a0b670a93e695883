/** Deploys the layouts of several seeds, changes them, and compares each plan with the real outcome. */
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ChangeOptions, ChangeSession, EditPlan } from "#operations/index";
import { ChangeError, openSession } from "#operations/index";
import { SimulatedDeployment } from "#operations/pipeline/index";
import { JOIN_DOMAINS_WAIVER } from "#operations/pipeline/plan/waivers";
import type { PlatformName } from "#sandbox/layouts/index";
import { readLabState } from "#test/harness/deployment/lab-state";
import type {
  FlowOutcome,
  PacketDeployment,
  PacketFlow,
  PacketOracle,
} from "#test/harness/packets/packet-oracle";
import { bfdToleranceCommand } from "#test/harness/packets/topology";
import { Dice, ZONES } from "../../analysis/assertions/tenants.ts";
import { linkCommands } from "../../analysis/public-setups/setup.ts";
import type { Bindings } from "./bindings.ts";
import { describeBindings, listDifferingPorts, simulateSteps } from "./bindings.ts";
import type { Change } from "./changes.ts";
import { drawDrain, drawLayoutChanges } from "./changes.ts";
import {
  dependsOnHash,
  dependsOnRecompute,
  describeOutcome,
  findLossReport,
  getRefusalCause,
  listFlows,
} from "./flows.ts";
import type { Layout, ZoneGateways } from "./layout.ts";
import { listChassis, listHosts } from "./layout.ts";
import { generatePlatformLayout } from "./platform-layout.ts";
import { generateTenantLayout } from "./tenant-layout.ts";

export const SEEDS_PER_TRIAL = 8;
/** The layouts of the first seeds of a trial. The other seeds have random tenants. */
const PLATFORMS: readonly PlatformName[] = ["neutron", "incus", "kube-ovn"];
const FIRST_SOURCE_PORT = 20_000;

/** Counters, by names such as `flows`, `changes: attach` or `refusals: IC0623`. */
export class Counts extends Map<string, number> {
  add(name: string, amount = 1): void {
    this.set(name, (this.get(name) ?? 0) + amount);
  }
}

interface SeededLayout {
  readonly seed: number;
  readonly layout: Layout;
  readonly flows: readonly PacketFlow[];
  readonly changes: readonly Change[];
}

interface AppliedChange {
  readonly change: Change;
  /** The first plan, which has the errors that a waiver later turns into warnings. */
  readonly plan: EditPlan;
}

interface Observation {
  readonly state: DeploymentState;
  readonly bindings: Bindings;
  readonly outcomes: ReadonlyMap<PacketFlow, FlowOutcome>;
}

export class Trial {
  readonly #oracle: PacketOracle;
  readonly #counts: Counts;
  readonly #gateways: ZoneGateways;
  readonly #drain: readonly Change[];
  readonly #layouts: readonly SeededLayout[];
  readonly #disagreements: string[] = [];

  /** @param firstSeed also determines the gateways of the zones, and the drain */
  constructor(oracle: PacketOracle, counts: Counts, firstSeed: number) {
    this.#oracle = oracle;
    this.#counts = counts;
    const shared = new Dice(-firstSeed);
    const gateways = Object.fromEntries(
      ZONES.map((zone) => [zone, listChassis(zone).slice(0, shared.pick([1, 2, 2]))]),
    );
    this.#gateways = gateways;
    // A drain and its undrain take as long as the changes of all seeds, so only every second trial has them.
    this.#drain = firstSeed % (2 * SEEDS_PER_TRIAL) < SEEDS_PER_TRIAL ? drawDrain(shared, gateways) : [];
    let sourcePort = FIRST_SOURCE_PORT;
    this.#layouts = Array.from({ length: SEEDS_PER_TRIAL }, (_, i) => {
      const [seed, platform] = [firstSeed + i, PLATFORMS[i]];
      const dice = new Dice(seed);
      const layout = platform
        ? generatePlatformLayout(dice, platform, gateways)
        : generateTenantLayout(dice, i, gateways);
      const changes = drawLayoutChanges(dice, layout, gateways, `seed${seed}`);
      const flows = listFlows(dice, layout).map((flow) => ({ ...flow, sourcePort: sourcePort++ }));
      return { seed, layout, flows, changes };
    });
  }

  /** Applies the change of each seed, then a drain, and then its undrain. Returns the disagreements. */
  async run(): Promise<string[]> {
    const { lab } = this.#oracle;
    await this.#oracle.deploy(this.#buildDeployment());
    const session = await openSession({
      icNb: lab.getRemote("ic.nb"),
      icSb: lab.getRemote("ic.sb"),
      zones: Object.fromEntries(
        ZONES.map((zone) => [zone, { nb: lab.getRemote(`${zone}.nb`), sb: lab.getRemote(`${zone}.sb`) }]),
      ),
    });
    try {
      const flows = this.#layouts.flatMap((seeded) => seeded.flows);
      let before = await this.#observe(flows);
      const ownChanges = this.#layouts.map((seeded) => ({ changes: seeded.changes, affected: [seeded] }));
      const drains = this.#drain.map((change) => [{ changes: [change], affected: this.#layouts }]);
      const rounds = [ownChanges, ...drains];
      for (const round of rounds) {
        // A flow that has failed is sent again only because it can work before the next round.
        const sent = flows.filter((flow) => round !== rounds.at(-1) || before.outcomes.get(flow)?.works);
        before = await this.#runRound(session, round, before, sent);
      }
    } finally {
      await session.close();
    }
    for (const { layout } of this.#layouts) this.#counts.add(`seeds: ${layout.kind}`);
    this.#counts.add("seeds", this.#layouts.length);
    return this.#disagreements;
  }

  #buildDeployment(): PacketDeployment {
    const layouts = this.#layouts.map(({ layout }) => layout);
    // The oracle does not forward BFD packets during a change, so the sessions must be up before a port needs them.
    const bfdCommands = ZONES.flatMap((zone, i) => [
      bfdToleranceCommand(i + 1),
      ...linkCommands({
        zone,
        router: "bfd",
        switch: "bfd-net",
        networks: [`192.0.2.${i + 1}/32`],
        gateways: listChassis(zone),
      }),
    ]);
    const commands = [...bfdCommands, ...layouts.flatMap((layout) => layout.commands)];
    const hypervisors = ZONES.flatMap((zone) =>
      listChassis(zone).filter((name) => !this.#gateways[zone]?.includes(name)),
    );
    return {
      zones: ZONES,
      chassisSettings: Object.fromEntries(hypervisors.map((name) => [name, { "ovn-is-interconn": "false" }])),
      hosts: layouts.flatMap(listHosts),
      steps: [
        layouts.flatMap(({ icCommands }) => icCommands.map((command) => `ic ${command}`)),
        // The commands of one zone form one transaction if they are consecutive.
        ZONES.flatMap((zone) => commands.filter((command) => command.startsWith(zone))),
      ],
    };
  }

  async #observe(flows: readonly PacketFlow[]): Promise<Observation> {
    const state = await readLabState(this.#oracle.lab);
    const outcomes = await this.#oracle.sendAll(flows);
    this.#counts.add("flows sent", flows.length);
    return {
      state,
      bindings: describeBindings(state),
      outcomes: new Map(flows.flatMap((flow, i) => (outcomes[i] ? [[flow, outcomes[i]]] : []))),
    };
  }

  /** Applies changes that are independent of each other. Waiting for the chassis is slow, so they share one wait. */
  async #runRound(
    session: ChangeSession,
    round: readonly { readonly changes: readonly Change[]; readonly affected: readonly SeededLayout[] }[],
    before: Observation,
    flows: readonly PacketFlow[],
  ): Promise<Observation> {
    const predicted = new Map(before.bindings);
    const applied = new Map<SeededLayout, AppliedChange[]>();
    for (const { changes, affected } of round) {
      const results: AppliedChange[] = [];
      const simulation = new SimulatedDeployment(before.state);
      for (const change of changes) results.push(...(await this.#apply(session, change, simulation)));
      for (const seeded of affected) applied.set(seeded, results);
      const simulated = describeBindings(simulation.getState());
      for (const port of listDifferingPorts(before.bindings, simulated)) {
        const binding = simulated.get(port);
        if (binding === undefined) predicted.delete(port);
        else predicted.set(port, binding);
      }
    }
    await this.#oracle.change([]);
    const after = await this.#observe(flows);
    this.#counts.add("bindings compared", after.bindings.size);
    this.#counts.add("bindings changed", listDifferingPorts(before.bindings, after.bindings).length);
    for (const port of listDifferingPorts(predicted, after.bindings))
      this.#report("binding", [
        `${port} after ${[...new Set(round.flatMap(({ changes }) => changes.map(({ kind }) => kind)))].join(", ")}`,
        `before:    ${before.bindings.get(port)}`,
        `simulated: ${predicted.get(port)}`,
        `real:      ${after.bindings.get(port)}`,
      ]);
    for (const [seeded, results] of applied)
      this.#judgeFlows(seeded, results, [before, after], round.length === 1);
    return after;
  }

  /** Applies a change. A refused change is repeated with its waivers, or with `force` if an error has none. */
  async #apply(
    session: ChangeSession,
    change: Change,
    simulation: SimulatedDeployment,
  ): Promise<AppliedChange[]> {
    const counts = this.#counts;
    const plans: EditPlan[] = [];
    // An edit can read the rows of the session, so it must be simulated before the commit.
    const onPlan = async (plan: EditPlan) => {
      if (plans.push(plan) === 1) await simulateSteps(simulation, plan.steps);
    };
    counts.add(`changes: ${change.kind}`);
    try {
      const { status, verification } = await change.run(session, { reporter: { onPlan } });
      counts.add(`accepted: ${status}, ${verification?.result}`);
      if (status === "applied" && verification?.result !== "verified")
        this.#report("verification", [describeChange(change), JSON.stringify(verification)]);
    } catch (error) {
      const [plan] = plans;
      if (!(error instanceof ChangeError && error.result.status === "refused" && plan)) throw error;
      const causes = plan.errors.map(getRefusalCause);
      counts.add("refusals");
      for (const cause of new Set([...causes, ...plan.domainJoins.map(() => "join")]))
        counts.add(`refusals: ${cause}`);
      // The verification of a harmful change can wait until its timeout, so it is cancelled.
      const cancel = new AbortController();
      const onVerifying = () => cancel.abort();
      await change.run(session, { ...listOverrides(plan), signal: cancel.signal, reporter: { onVerifying } });
      await this.#oracle.lab.settle();
    }
    return plans.slice(0, 1).map((plan) => ({ change, plan }));
  }

  #judgeFlows(
    { seed, layout, flows }: SeededLayout,
    results: readonly AppliedChange[],
    observations: readonly [Observation, Observation],
    isShared: boolean,
  ): void {
    const hostNames = listHosts(layout).map(({ name }) => name);
    let isHarmless = true;
    const unreported = flows.flatMap((flow) => {
      const [before, after] = observations.map(({ outcomes }) => outcomes.get(flow));
      if (!before?.works || after === undefined) return [];
      // The layouts share a physical network and use the same addresses, so a request can reach another layout.
      if (before.request !== null && !hostNames.includes(before.request.host)) return [];
      this.#counts.add("flows that worked before a change");
      if (describeOutcome(before) === describeOutcome(after)) return [];
      isHarmless = false;
      const [report] = results.flatMap(
        ({ plan }) => findLossReport(plan, layout, [before, after], isShared) ?? [],
      );
      const states = observations.map(({ state }) => state);
      if (report === undefined && dependsOnHash(states, layout, before.sent)) {
        this.#counts.add("flows moved to an ECMP branch that was already broken");
        return [];
      }
      if (report === undefined && dependsOnRecompute(states, layout, before.sent)) {
        this.#counts.add("flows to a VIP that ovn-northd moved to another gateway port");
        return [];
      }
      this.#counts.add(`flows lost: ${report ?? "unreported"}`);
      const name = `${flow.protocol} from ${flow.from} to ${flow.to}`;
      return report ? [] : `${name}: ${describeOutcome(before)}, but now ${describeOutcome(after)}`;
    });
    // The flows are only a sample, so such a refusal is not necessarily wrong.
    if (isHarmless && !isShared)
      for (const cause of new Set(results.flatMap(({ plan }) => plan.errors.map(getRefusalCause))))
        this.#counts.add(`refusals without a lost flow: ${cause}`);
    if (unreported.length === 0) return;
    this.#report("unreported loss", [
      `seed ${seed} (${layout.kind}) with the gateways ${Object.values(this.#gateways).flat().join(", ")}`,
      ...unreported,
      ...results.flatMap(({ change, plan }) => [
        describeChange(change),
        ...[...plan.errors, ...plan.warnings, ...plan.impact, ...plan.paths].map(
          ({ text }) => `  plan: ${text}`,
        ),
      ]),
      ...(isShared
        ? this.#layouts
            .flatMap((own) => (own.seed === seed ? own.changes : []))
            .map((change) => `earlier: ${describeChange(change)}`)
        : []),
      ...listHosts(layout).map(
        ({ name, chassis, addresses }) =>
          `${name} on ${chassis ?? "the physical network"}: ${addresses.join(" ")}`,
      ),
      ...layout.commands.filter(
        (command) => !/^\S+ (--may-exist|ls-add|lsp-|set Logical_Switch_Port \S+ type=router)/.test(command),
      ),
    ]);
  }

  #report(kind: string, lines: readonly string[]): void {
    this.#counts.add(`disagreements: ${kind}`);
    this.#disagreements.push(`${kind}: ${lines.join("\n  ")}`);
  }
}

function listOverrides({ errors }: EditPlan): ChangeOptions {
  return {
    allow: [JOIN_DOMAINS_WAIVER, ...errors.flatMap(({ waiver }) => waiver ?? [])],
    force: errors.some(({ waiver }) => waiver === undefined),
  };
}

function describeChange({ kind, input }: Change): string {
  return `${kind} ${JSON.stringify(input)}`;
}
