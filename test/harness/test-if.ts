import { test } from "vitest";

/**
 * Returns vitest's `test` if `condition` holds, and otherwise a function that registers nothing. Unlike
 * `test.runIf`, this does not report a test that belongs to another kind of run as skipped.
 *
 * @example testIf(!IS_NATIVE)("reports an injected fault", async () => {});
 */
export function testIf(condition: boolean): typeof test | (() => void) {
  return condition ? test : () => undefined;
}
