/** The V8 options of test workers and command hosts. They trade memory for CPU time, because the cores are always busy. */
export const V8_OPTIONS = [
  "--max-semi-space-size=64",
  "--single-threaded-gc",
  // Keep the bytecode of idle functions, because a later test usually calls them again.
  "--no-flush-bytecode",
  // Optimize less eagerly. Node.js versions after 20 do not have this option.
  ...(process.versions.node.startsWith("20.") ? ["--interrupt-budget=800000"] : []),
];
