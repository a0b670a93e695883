/** Long computations that a server can suspend to handle its connections, and that a command runs at once. */

/** A computation with the result `R`. It yields wherever it can be suspended. Its inputs must not change meanwhile. */
export type Steps<R> = Generator<void, R, void>;

/** Runs a computation to its end, and returns the result. */
export function runSteps<R>(steps: Steps<R>): R {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}

/** Like `memoizeByIdentity`, for a computation in steps. Only a completed computation is cached. */
export function memoizeSteps<A extends object, V extends object>(
  compute: (argument: A) => Steps<V>,
): (argument: A) => Steps<V> {
  const values = new WeakMap<A, V>();
  return function* (argument) {
    const value = values.get(argument) ?? (yield* compute(argument));
    values.set(argument, value);
    return value;
  };
}
