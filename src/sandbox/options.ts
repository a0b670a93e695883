import { isValidZoneName } from "./directory.ts";
import { checkShellNames } from "./environment.ts";
import { SandboxError } from "./error.ts";
import type { OvnProgram } from "./installation.ts";
import type { SandboxProcess } from "./processes.ts";

/** The controller that a zone runs: "c" for OVN's ovn-ic, or "builtin" for this package's controller. */
export type ControllerKind = "c" | "builtin";

export interface SandboxOptions {
  /** Directory for the sandbox, which must be new or empty. Default: a temporary directory. */
  dir?: string;
  /** Names of the availability zones; default az1 and az2. */
  azs?: readonly string[];
  /** The controllers to start, keyed by availability zone. */
  controllers?: ReadonlyMap<string, ControllerKind>;
  /** Whether each AZ has an ovn-northd; default true. */
  northd?: boolean;
  /** Whether to set `ic-route-adv` and `ic-route-learn` in every availability zone. Defaults to false. */
  routes?: boolean;
  /**
   * Whether the IC databases enforce RBAC on additional TLS listeners. The sandbox then has its own CA and a
   * certificate for each zone. The unix sockets remain unrestricted. Defaults to false.
   */
  rbac?: boolean;
  /**
   * The zones whose controllers use the unix sockets despite `rbac`. Only those controllers can write
   * Datapath_Binding. OVN's controller always uses the unix sockets. Defaults to the first zone.
   */
  unrestrictedZones?: readonly string[];
  /**
   * The location of an OVN installation to use instead of the system's installation. The location is either
   * an installation prefix or the root directory of a Debian system.
   */
  ovnRoot?: string;
  /**
   * The directory that contains the .ovsschema files. Defaults to the OVN installation's schema directory.
   */
  schemas?: string;
  /** Command that runs this package's `ovn-ic`. Required for "builtin" controllers. */
  ovnIc?: readonly string[];
  /**
   * Whether the sandbox keeps running after this process exits. By default, the sandbox stops when this
   * process exits for any reason.
   */
  keep?: boolean;
  /**
   * An abort signal that cancels startup. When the signal is aborted, all processes started so far are
   * stopped, and the startup promise is rejected.
   */
  signal?: AbortSignal;
  /** Called when a process exits without having been stopped by the sandbox. */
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

/** Returns the programs that a sandbox runs or provides when it is started with the given options. */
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
