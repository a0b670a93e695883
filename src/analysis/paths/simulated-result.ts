/**
 * An unknown column turns a delivery or a proof of isolation into `unknown`. A finding, a refusal or a comparison of two
 * states must not lose its evidence that way, so such a result also keeps what the simulation has found.
 */

/** Returns the result of a path or an assertion as it is without unknown columns. */
export function ignoreUnknownColumns<R extends { readonly simulated?: object | undefined }>(result: R): R {
  return result.simulated === undefined ? result : { ...result, ...result.simulated, simulated: undefined };
}
