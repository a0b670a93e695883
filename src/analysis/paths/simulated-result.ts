/**
 * An unknown column turns a delivery or a proof of isolation into `unknown`. A finding, a refusal or a comparison of two
 * states must not lose its evidence that way, so such a result also keeps what the simulation has found.
 */

/** A result that an unknown column can change. */
export interface WithSimulated<T> {
  /** @internal The members that the result has without unknown columns. Absent if it depends on none. */
  readonly simulated?: T | undefined;
}

/** Returns the result of a path or an assertion as it is without unknown columns. */
export function ignoreUnknownColumns<R extends WithSimulated<object>>(result: R): R {
  return result.simulated === undefined ? result : { ...result, ...result.simulated, simulated: undefined };
}
