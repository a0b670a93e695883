/** Applies the waivers of `ChangeOptions.allow` and of a request's manifests to the refusals of one plan. */

import type { Refusal } from "#analysis/doctor/index";
import { groupByKeys } from "#core/util/group-by";
import { findClosestMatch } from "#core/util/nearest";
import type { Hint, Problem } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DeclaredWaivers, PlanStep, WaiverSigners } from "./change.ts";
import type { Waiver } from "./waivers.ts";
import { getZoneWaiver, isCompleteIdentity, listAcceptingReasons, listWaivedZones } from "./waivers.ts";

/** Decides which refusals of a plan are waived, and records the waivers that do so. */
export class PlanWaivers {
  readonly #all: readonly Waiver[];
  readonly #byIdentity: ReadonlyMap<string, readonly Waiver[]>;
  readonly #declared: DeclaredWaivers | undefined;
  readonly #deployment: DeploymentState;
  readonly #steps: readonly PlanStep[];
  readonly #used = new Set<Waiver>();
  /** The identities of the refusals that were not waived. */
  readonly #refused = new Set<string>();
  /** Created on demand, because most plans have no refusal. */
  #findSigners: ((refusal: Refusal) => WaiverSigners) | undefined;

  constructor(
    deployment: DeploymentState,
    steps: readonly PlanStep[],
    allow: readonly string[],
    declared?: DeclaredWaivers,
  ) {
    this.#all = [
      ...Array.from(new Set(allow), (identity) => ({ identity, manifest: null, reason: null, until: null })),
      ...(declared?.entries ?? []),
    ];
    this.#byIdentity = groupByKeys(this.#all, ({ identity }) => [identity]);
    this.#declared = declared;
    this.#deployment = deployment;
    this.#steps = steps;
  }

  /** Lists the zones without which the plan may proceed. */
  listZones(): string[] {
    return listWaivedZones([...this.#byIdentity.keys()]).filter(
      (zone) => this.#find(describeLostZone(zone)).length > 0,
    );
  }

  /** Records that the plan proceeds without one of `listZones`. */
  skipZone(zone: string): void {
    this.waive(describeLostZone(zone));
  }

  /** Checks whether a refusal is waived, and records its waivers as used. */
  waive(refusal: Refusal): boolean {
    const waivers = this.#find(refusal);
    for (const waiver of waivers) this.#used.add(waiver);
    if (waivers.length === 0 && refusal.waiver !== undefined) this.#refused.add(refusal.waiver);
    return waivers.length > 0;
  }

  /** Explains how manifests can waive a refusal. The list is empty for a request without manifests. */
  suggest(refusal: Refusal): Hint[] {
    const { waiver } = refusal;
    if (waiver === undefined || this.#declared === undefined) return [];
    return [this.#declared.suggest(waiver, this.#listSignatures(refusal).missing)];
  }

  /** Lists the waivers that `waive` and `skipZone` have used, in the order in which they were given. */
  listUsed(): Waiver[] {
    return this.#all.filter((waiver) => this.#used.has(waiver));
  }

  /** Warns about the other waivers. This is not an error, so that a script keeps working after a fault is fixed. */
  describeUnused(): Problem[] {
    return this.#all
      .filter((waiver) => !this.#used.has(waiver))
      .map(({ identity, manifest }) => {
        const subject = `waiver ${identity}${manifest === null ? "" : ` of manifest "${manifest}"`} is unused`;
        if (this.#refused.has(identity))
          return { zone: null, text: `${subject}: it is not sufficient for this change`, hints: [] };
        const meant = findClosestMatch(identity, [...this.#refused]);
        const hints = [
          ...(meant === undefined ? [] : [`a similar error has the identity ${meant}`]),
          ...(manifest === null || meant !== undefined
            ? []
            : ["remove the entry once its change has been applied"]),
        ];
        return { zone: null, text: `${subject}: no error of this plan has that identity`, hints };
      });
  }

  #find(refusal: Refusal): Waiver[] {
    const candidates = listAcceptingReasons(refusal).flatMap((reason) => this.#byIdentity.get(reason) ?? []);
    const given = candidates.filter(({ manifest }) => manifest === null);
    if (given.length === candidates.length) return given;
    const { entries, missing } = this.#listSignatures(refusal);
    return missing.manifests.length === 0 ? [...given, ...entries] : given;
  }

  /** Returns the entries of the manifests that must waive a refusal, and those manifests that have none. */
  #listSignatures(refusal: Refusal): { entries: Waiver[]; missing: WaiverSigners } {
    const { waiver = "" } = refusal;
    this.#findSigners ??= this.#declared?.createSignerFinder(this.#deployment, this.#steps);
    const signers = (isCompleteIdentity(waiver) && this.#findSigners?.(refusal)) || { manifests: [] };
    const byManifest = groupByKeys(this.#byIdentity.get(waiver) ?? [], ({ manifest }) => [manifest]);
    return {
      entries: signers.manifests.flatMap((signer) => byManifest.get(signer) ?? []),
      missing: { ...signers, manifests: signers.manifests.filter((signer) => !byManifest.has(signer)) },
    };
  }
}

function describeLostZone(zone: string): Refusal {
  return { zone, text: "the zone cannot be read", waiver: getZoneWaiver(zone) };
}
