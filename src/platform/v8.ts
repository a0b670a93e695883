/**
 * V8 set up for controllers, and for commands that look at much (bench/NOTES.md has the figures).
 *
 * It collects garbage of long life only when the heap has become several times as large as what was alive the
 * last time. While 100,000 routes load that makes twice the peak, for 5 % of the time.
 *
 * Its young generation grows up to 48 MiB while things come and go, be it routes or clients of the metrics
 * port, and hardly shrinks again. While much is loaded and planned that saves a fifth of the CPU; afterwards
 * it is memory that nobody uses.
 *
 * It optimises a function early, on a thread beside the main one. On machines with two cores, which servers
 * want, too, that costs more than it saves: with 1000 routes almost half of all CPU.
 */
import { setFlagsFromString } from "node:v8";

/** Percent by which the heap grows between two collections of the whole. */
const GROWTH = 60;

/** Bytes of bytecode that a function runs before V8 thinks of optimising it; by default 67584. */
const INTERRUPT_BUDGET = 400_000;

/** Later versions have other means, and say on stderr that they don't know this one. */
const knowsBudget = process.versions.v8.startsWith("11.3.");

let isSetUp = false;

/** Has this process hold little garbage, and compile little. To be called before there is much. */
export function setUpV8(): void {
  if (isSetUp) return;
  isSetUp = true;
  setFlagsFromString(`--heap-growing-percent=${GROWTH}`);
  if (knowsBudget) setFlagsFromString(`--interrupt-budget=${INTERRUPT_BUDGET}`);
}

let mayGrow = true;

/**
 * Whether the young generation may grow: yes while much is to come, no once it is there. Called after every
 * turn: V8 is told only when that changes.
 */
export function letYoungGenerationGrow(may: boolean): void {
  if (may === mayGrow) return;
  mayGrow = may;
  setFlagsFromString(`--semi-space-growth-factor=${may ? 2 : 1}`);
}
