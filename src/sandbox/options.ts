import { isValidZoneName } from "./directory.ts";
import { checkShellNames } from "./environment.ts";
import { SandboxError } from "./error.ts";
import type { OvnProgram } from "./installation.ts";
import type { SandboxProcess } from "./processes.ts";

/** A zone's controller: OVN's ovn-ic ("c") or this package's ("builtin"). */
export type ControllerKind = "c" | "builtin";

export interface SandboxOptions {
  /** Directory for the sandbox, which must be new or empty. Default: a temporary directory. */
  dir?: string;
  /** Names of the availability zones; default az1 and az2. */
  azs?: readonly string[];
  /** Controllers to start, by AZ. */
  controllers?: ReadonlyMap<string, ControllerKind>;
  /** Whether each AZ has an ovn-northd; default true. */
  northd?: boolean;
  /** Sets `ic-route-adv` and `ic-route-learn` in every AZ; default false. */
  routes?: boolean;
  /**
   * Location of an OVN installation to use instead of the system's: a prefix, or the root directory of a
   * Debian system.
   */
  ovnRoot?: string;
  /** Directory of the .ovsschema files; default: the installation's. */
  schemas?: string;
  /** Command that runs this package's `ovn-ic`. Required for "builtin" controllers. */
  ovnIc?: readonly string[];
  /**
   * Whether the sandbox outlives this process. By default it stops when this process exits for any reason.
   */
  keep?: boolean;
  /** Cancels startup: stops everything started so far and rejects the promise. */
  signal?: AbortSignal;
  /** Called when a process exits although the sandbox did not stop it. */
  onUnexpectedExit?: (process: SandboxProcess) => void;
}

/** @throws SandboxError if the options conflict or a zone name is invalid. */
export function validateSandboxOptions(options: SandboxOptions, azs: readonly string[]): void {
  if (process.platform !== "linux") throw new SandboxError("sandboxes require Linux");
  if (azs.length === 0) throw new SandboxError("a sandbox requires at least one zone");
  for (const az of azs) {
    if (!isValidZoneName(az)) {
      throw new SandboxError(
        `--zone ${az}: invalid or reserved zone name: use letters, digits, "_", "." and "-"`,
      );
    }
  }
  checkShellNames(azs);
  for (const [az, kind] of options.controllers ?? []) {
    if (!azs.includes(az)) throw new SandboxError(`--controller ${az}=${kind}: unknown zone "${az}"`);
    if (kind === "builtin" && options.ovnIc === undefined) {
      throw new SandboxError(`--controller ${az}=builtin: the ovnIc option is required`);
    }
  }
}

/** Returns the programs that a sandbox with these options runs or provides. */
export function listRequiredPrograms(options: SandboxOptions): OvnProgram[] {
  const needed: OvnProgram[] = [
    "ovsdb-server",
    "ovsdb-tool",
    "ovn-nbctl",
    "ovn-sbctl",
    "ovn-ic-nbctl",
    "ovn-ic-sbctl",
  ];
  if (options.northd !== false) needed.push("ovn-northd");
  if ([...(options.controllers?.values() ?? [])].includes("c")) needed.push("ovn-ic");
  return needed;
}
