// Sandbox API for tests, the demo, benchmarks and `ovn-icctl sandbox`.

export {
  getRestrictedAccess,
  readRunningSandbox,
  recordProcess,
  type SandboxLayout,
  type SandboxZone,
} from "./directory.ts";
export { formatFailedStart, formatShellExports, getSandboxEnv, toShellName } from "./environment.ts";
export { quoteForShell } from "./installation.ts";
export type { ControllerKind, SandboxOptions } from "./options.ts";
export { identifyProcess } from "./process-identity.ts";
export type { SandboxProcess } from "./processes.ts";
export { type Sandbox, startSandbox } from "./sandbox.ts";
export { stopSandbox } from "./stop.ts";
