/** Tunes JavaScriptCore, Bun's JavaScript engine, for the standalone executable. */

/**
 * The settings for long-running processes on machines with few cores. The settings disable the FTL compiler
 * and concurrent garbage collection, delay optimization, and slow down heap growth. Without these settings,
 * peak memory is about 30% higher with 100,000 routes. Bun reads the settings only from the environment, at
 * startup.
 */
const RUNTIME_OPTIONS = {
  BUN_JSC_useFTLJIT: "0",
  BUN_JSC_thresholdForOptimizeAfterWarmUp: "16000",
  BUN_JSC_thresholdForOptimizeAfterLongWarmUp: "16000",
  BUN_JSC_thresholdForOptimizeSoon: "16000",
  BUN_JSC_useConcurrentGC: "0",
  // `heapGrowthMaxIncrease` applies to machines with at least 16 GiB of memory, and `smallHeapGrowthFactor`
  // applies to smaller machines.
  BUN_JSC_heapGrowthMaxIncrease: "0.7",
  BUN_JSC_smallHeapGrowthFactor: "1.7",
  // Garbage collection interval in milliseconds. By default, Bun collects garbage once per second while the
  // process is active.
  BUN_GC_TIMER_INTERVAL: "10000",
};

/**
 * Re-executes this process with {@link RUNTIME_OPTIONS}. Does nothing if any of these options is already set.
 */
export async function reexecWithRuntimeOptions(): Promise<void> {
  const { argv, argv0, env, execPath } = process;
  const names = Object.keys(RUNTIME_OPTIONS);
  // Re-executing would lose IPC messages that the parent has already sent.
  if (!process.connected && !names.some((name) => name in env)) {
    const variables = Object.entries({ ...env, ...RUNTIME_OPTIONS }).map((entry) => entry.join("="));
    try {
      const { execProgram } = await import("./execve-bun.ts");
      await execProgram(execPath, [argv0, ...argv.slice(2)], variables);
    } catch {
      // If re-executing fails, continue with the default settings.
    }
  }
  // Do not pass the runtime options on to child processes. A child may run a newer executable whose runtime
  // rejects these options.
  for (const name of names) delete env[name];
}

/** See https://bun.sh/docs/bundler/executables, "JIT policy". */
declare const Bun: { readonly unsafe: { setJITPolicy(scale: number): void } };

/**
 * Raises the JIT compilation thresholds for the first 250 ms, because most commands exit too soon to benefit
 * from compilation.
 */
export function delayJit(): void {
  Bun.unsafe.setJITPolicy(16);
  setTimeout(() => Bun.unsafe.setJITPolicy(1), 250).unref();
}
