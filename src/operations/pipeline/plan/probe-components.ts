/** Probes the components of a change. The simulation assumes that all of them are working. */

import { identifyComponentFault } from "#analysis/doctor/index";
import type { ComponentLiveness } from "#core/connection/component-liveness";
import { isOffline, isPresumedWorking } from "#core/connection/component-liveness";
import { joinKey } from "#core/model/index";
import type { Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import type { ZoneLiveness } from "#deployment/liveness/liveness";
import type { LivenessOptions } from "#deployment/probes/probe-liveness";
import type { ChangeSession } from "../session/session.ts";
import type { Component, InvolvedComponent, LocatedComponent } from "./change.ts";

/** How long the result of a probe is used before it is checked again, such as after a prompt. */
const MAX_PROBE_AGE_MS = 5000;

/** A component with the result of its probe. */
export type Probed<C extends Component = InvolvedComponent> = C & {
  readonly liveness: ComponentLiveness;
  /** Whether the component is a controller that runs only from cron. */
  readonly runsFromCron: boolean;
  /** Whether `liveness` is that of IC-SB, whose fault keeps the controller from passing on any change. */
  readonly isIcSbFault: boolean;
};

/** Probes components. Omits a chassis that is not an interconnection gateway in its zone's SB. */
export async function probeComponents<C extends LocatedComponent>(
  session: ChangeSession,
  components: readonly C[],
  { timeout, increment, signal }: Pick<LivenessOptions, "timeout" | "increment" | "signal">,
): Promise<Probed<C>[]> {
  if (components.length === 0) return [];
  const deployment = session.deployment();
  // After a rename, the zone's name differs from its label and from its name in the plan.
  const listNames = ({ configIndex }: C) => [
    ...[...deployment.zones.keys()].filter((name) => deployment.getConfigIndex(name) === configIndex),
    deployment.dumps.zones[configIndex]?.name ?? "",
  ];
  const { zones, icSb } = await session.probe({
    timeout,
    increment,
    signal,
    zones: components.flatMap(listNames),
    controllers: components.filter(({ kind }) => kind === "controller").flatMap(listNames),
    gateways: components.flatMap(({ chassis }) => chassis ?? []),
  });
  return components.flatMap((component) => {
    const { kind, chassis, configIndex } = component;
    const zone = zones.find((candidate) => candidate.configIndex === configIndex);
    const gateway = zone?.gateways.find(({ name }) => name === chassis);
    const liveness = kind === "gateway" ? gateway?.liveness : getProcessLiveness(zone, kind);
    const runsFromCron = kind === "controller" && zone?.activeController === "cron";
    if (liveness === undefined) return [];
    const isIcSbFault =
      kind === "controller" && liveness.state !== "not-working" && icSb.liveness.state === "not-working";
    return { ...component, liveness: isIcSbFault ? icSb.liveness : liveness, runsFromCron, isIcSbFault };
  });
}

/**
 * Returns the state of a zone's controller or ovn-northd. An overdue cron job counts as a stopped controller,
 * because the zone would be reported as failed as soon as a change is pending.
 */
function getProcessLiveness(
  zone: ZoneLiveness | undefined,
  kind: "controller" | "northd",
): ComponentLiveness {
  if (zone === undefined) return UNNAMED;
  const isOverdue = zone.activeController === "cron" && zone.cronJob?.state === "overdue";
  return kind === "controller" && isOverdue
    ? { state: "not-working", cause: "stopped", text: zone.controller.text }
    : zone[kind];
}

const UNNAMED: ComponentLiveness = {
  state: "unknown",
  text: "was not tested: the zone's name is not set or has just changed",
  hint: "check NB_Global.name in the zone",
};

/** Probes the components of each plan of one change, and increments the sequence numbers only once for each. */
export class ComponentProbe {
  readonly #session: ChangeSession;
  readonly #options: Pick<LivenessOptions, "timeout" | "increment" | "signal">;
  readonly #results = new Map<string, Pick<Probed, "liveness" | "runsFromCron" | "isIcSbFault">>();
  #probedAt = 0;

  constructor(session: ChangeSession, options: Pick<LivenessOptions, "timeout" | "increment" | "signal">) {
    this.#session = session;
    this.#options = options;
  }

  /**
   * Returns the components that are not working or whose state is unknown.
   *
   * A gateway in an unknown state is omitted, because both possible causes are reported elsewhere. If it has
   * no ovn-controller, its port remains unclaimed. Otherwise, the cause is the zone's ovn-northd. A component
   * that files say nothing about is omitted too, because the caller has chosen a plan without probes.
   */
  async findFaults(components: readonly InvolvedComponent[]): Promise<Probed[]> {
    const getKey = ({ configIndex, kind, chassis = "" }: LocatedComponent) =>
      joinKey(String(configIndex), kind, chassis);
    const isNew = (component: LocatedComponent) => !this.#results.has(getKey(component));
    const isOutdated =
      performance.now() - this.#probedAt > this.#session.pool.allowForDistance(MAX_PROBE_AGE_MS);
    const outdated = isOutdated ? components.filter((component) => !isNew(component)) : [];
    // Increment the sequence numbers only if the change requires a component to work. A repair proceeds
    // regardless of the probe's result, and a restore would conflict with a new sequence number.
    const increment = this.#options.increment === true && components.some(({ isRequired }) => isRequired);
    const [first, repeated] = await Promise.all([
      probeComponents(this.#session, components.filter(isNew), { ...this.#options, increment }),
      probeComponents(this.#session, outdated, { ...this.#options, increment: false }),
    ]);
    if (isOutdated) this.#probedAt = performance.now();
    // Ignore a repeated probe that finds no fault. That probe increments no sequence number, so it can
    // reveal a new fault, but cannot prove that a component works.
    for (const probed of [...first, ...repeated.filter(({ liveness }) => !isPresumedWorking(liveness))]) {
      const { liveness, runsFromCron, isIcSbFault } = probed;
      this.#results.set(getKey(probed), { liveness, runsFromCron, isIcSbFault });
    }
    return components.flatMap((component) => {
      const result = this.#results.get(getKey(component));
      if (result === undefined || isPresumedWorking(result.liveness)) return [];
      const isIgnored = component.kind === "gateway" && result.liveness.state === "unknown";
      return isIgnored || isOffline(result.liveness) ? [] : { ...component, ...result };
    });
  }
}

/** Checks whether the state of a component is a reason to refuse the change. */
export function isBlockingFault({ isRequired, liveness }: Probed): boolean {
  return isRequired && liveness.state === "not-working";
}

/** Describes the state of a component, as in "az2: ovn-northd is stopped or paused". */
export function describeComponent(
  component: Component & Partial<Pick<Probed, "isIcSbFault">>,
  liveness: ComponentLiveness,
): Problem {
  const { zone, kind, chassis, isIcSbFault } = component;
  const subject = {
    controller: isIcSbFault ? "IC-SB" : "the controller",
    northd: "ovn-northd",
    gateway: `ovn-controller on gateway ${chassis}`,
  }[kind];
  const hint = liveness.state === "unknown" ? liveness.hint : { argv: suggestArgv("status", "--probe") };
  return { zone, text: `${subject} ${liveness.text}`, hints: [hint] };
}

/** Describes a fault in a plan, together with its consequence for the change. */
export function describeFault(fault: Probed): Problem {
  const problem = describeComponent(fault, fault.liveness);
  const consequence = !isBlockingFault(fault)
    ? "the change cannot be fully verified"
    : fault.isSender
      ? "the gateway would keep sending traffic to the previous gateway of a moved port"
      : fault.kind === "gateway"
        ? "the gateway cannot take over a port"
        : "the change would not take effect in this zone";
  const text = `${problem.text}; ${consequence}`;
  return {
    ...problem,
    text,
    ...(isBlockingFault(fault) && !fault.isIcSbFault && { waiver: identifyComponentFault(fault) }),
  };
}
