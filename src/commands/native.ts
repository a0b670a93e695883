/**
 * All programs in one executable: which one it is says the name by which it is called, as with busybox. Under
 * any other name it is `ovn-ic`.
 */
import { basename } from "node:path";

/**
 * What the runtime reads from its environment only, when it starts. A controller on few cores does better
 * without the last of its compilers, with the one before it later, with a collector that doesn't run beside
 * it, and with a heap that grows in smaller steps (bench/NOTES.md, "The executable's compilers").
 */
const RUNTIME_OPTIONS = {
  BUN_JSC_useFTLJIT: "0",
  BUN_JSC_thresholdForOptimizeAfterWarmUp: "16000",
  BUN_JSC_thresholdForOptimizeAfterLongWarmUp: "16000",
  BUN_JSC_thresholdForOptimizeSoon: "16000",
  BUN_JSC_useConcurrentGC: "0",
  // The first is for machines with 16 GiB or more, the second for all others.
  BUN_JSC_heapGrowthMaxIncrease: "0.7",
  BUN_JSC_smallHeapGrowthFactor: "1.7",
  // Milliseconds. By default each second in which anything has happened ends with a collection.
  BUN_GC_TIMER_INTERVAL: "10000",
};

/** Starts this program once more in the place of this process, with those options, unless it has them. */
async function tune(): Promise<void> {
  const { argv, argv0, env, execPath } = process;
  const names = Object.keys(RUNTIME_OPTIONS);
  // Messages of a parent that have come already would be lost.
  if (!process.connected && !names.some((name) => name in env)) {
    const variables = Object.entries({ ...env, ...RUNTIME_OPTIONS }).map((entry) => entry.join("="));
    try {
      const { replaceBy } = await import("../platform/replace-bun.ts");
      await replaceBy(execPath, [argv0, ...argv.slice(2)], variables);
    } catch {
      // It is slower as it is, that's all.
    }
  }
  // The executable that a child starts may be a newer one, whose runtime refuses what it doesn't know.
  for (const name of names) delete env[name];
}

/** As far as it is used here (https://bun.sh/docs/bundler/executables, "JIT policy"). */
declare const Bun: { readonly unsafe: { setJITPolicy(scale: number): void } };

/** Most commands have ended before a compiler pays: at first compilers come 16 times as late. */
function compileLater(): void {
  Bun.unsafe.setJITPolicy(16);
  setTimeout(() => Bun.unsafe.setJITPolicy(1), 250).unref();
}

// As with Node.js, where the loader does it: C's daemon survives it, too.
process.on("SIGUSR1", () => undefined);

const name = basename(process.argv0);
const isCtl = name === "ovn-ic-nbctl" || name === "ovn-ic-sbctl";
const [first = "-", ...others] = process.argv.slice(2);
// The controller, and what watches. To start twice takes 10 ms, and wins a short command nothing.
if (!isCtl && (first.startsWith("-") || others.includes("--watch"))) await tune();
else compileLater();

if (name === "ovn-ic-nbctl") void import("./nbctl/main.ts");
else if (name === "ovn-ic-sbctl") void import("./sbctl/main.ts");
else void import("./ovn-ic/main.ts");
