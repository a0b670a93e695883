/**
 * V8 tuning for controllers and for commands that load large databases.
 *
 * By default, V8 runs a full garbage collection only after the heap has grown to several times its previous
 * size. With 100,000 routes, this default doubles peak memory and saves only 5% of the run time.
 *
 * The young generation grows to 48 MiB under load and rarely shrinks. The larger size saves 20% of CPU time
 * during the initial sync, but wastes memory afterwards.
 *
 * V8 optimizes functions early, on a background thread. When the process shares two cores with the database
 * servers, optimization costs more time than it saves. With 1000 routes, optimization takes almost half of
 * all CPU time.
 */
import { setFlagsFromString } from "node:v8";

/** Heap growth between full collections, in percent. */
const GROWTH = 60;

/**
 * The amount of bytecode, in bytes, that a function must execute before V8 considers optimizing the function.
 * V8's default is 67584.
 */
const INTERRUPT_BUDGET = 400_000;

/** V8 versions after 11.3 do not have the interrupt budget flag, and print a warning if it is set. */
const knowsBudget = process.versions.v8.startsWith("11.3.");

let isSetUp = false;

/** Reduces heap growth and JIT compilation. Call this function before loading data. */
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
