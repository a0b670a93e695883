/**
 * V8 tuning for controllers and for commands that load large databases (measurements: bench/NOTES.md).
 *
 * By default, V8 runs a full collection only after the heap has grown severalfold. With 100,000 routes, that
 * doubles peak memory to save 5% of the time.
 *
 * The young generation grows to 48 MiB under load and rarely shrinks. That saves 20% CPU during the initial
 * sync, but wastes memory afterwards.
 *
 * V8 optimizes functions early, on a background thread. On two cores shared with the database servers, this
 * is a net loss: almost half of all CPU time with 1000 routes.
 */
import { setFlagsFromString } from "node:v8";

/** Heap growth between full collections, in percent. */
const GROWTH = 60;

/** Bytes of bytecode that a function executes before V8 considers optimizing it. V8's default is 67584. */
const INTERRUPT_BUDGET = 400_000;

/** Later V8 versions lack this flag and print a warning for it. */
const knowsBudget = process.versions.v8.startsWith("11.3.");

let isSetUp = false;

/** Reduces heap growth and JIT compilation. Call it before loading data. */
export function setUpV8(): void {
  if (isSetUp) return;
  isSetUp = true;
  setFlagsFromString(`--heap-growing-percent=${GROWTH}`);
  if (knowsBudget) setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}

let mayGrow = true;

/**
 * Enables or disables growth of V8's young generation. Enable growth only during bulk loading. Repeated calls
 * are cheap.
 */
export function letYoungGenerationGrow(may: boolean): void {
  if (may === mayGrow) return;
  mayGrow = may;
  setFlagsFromString(`--semi-space-growth-factor=${may ? 2 : 1}`);
}
