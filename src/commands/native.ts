/**
 * The entry point of the executable. As in BusyBox, the name under which the executable is invoked selects
 * the program. The default is `ovn-ic`.
 */
import { basename } from "node:path";
import { delayJit, reexecWithRuntimeOptions } from "#platform/bun-tuning";

// Ignore SIGUSR1, as OVN's daemon and the entry points in bin/ do.
process.on("SIGUSR1", () => undefined);

const name = basename(process.argv0);
const isCtl = name === "ovn-ic-nbctl" || name === "ovn-ic-sbctl";
const [first = "-", ...others] = process.argv.slice(2);
const isDaemon = first === "daemon" || (name !== "ovn-icctl" && first.startsWith("-"));
// Re-executing the process with tuned runtime options takes 10 ms, so do it only for long-running processes:
// the daemon, monitor and --watch.
if (!isCtl && (isDaemon || first === "monitor" || others.includes("--watch")))
  await reexecWithRuntimeOptions();
else delayJit();

if (name === "ovn-ic-nbctl") void import("./nbctl/main.ts");
else if (name === "ovn-ic-sbctl") void import("./sbctl/main.ts");
else void import("./multicall/main.ts");
