/** The subcommand registry. Help, manual pages and completion are generated from it. */
import type { Command } from "commander";
import type { Program } from "../ctl/command/index.ts";

export interface Subcommand {
  /** A one-line description for `--help` and the manual pages. */
  readonly description: string;
  /** Loads a subcommand whose arguments are parsed by Commander. */
  readonly load?: () => Promise<Command>;
  /**
   * Returns the shell code to print if the subcommand fails, for a subcommand whose output a shell evaluates.
   * `words` are its arguments, which can be invalid.
   */
  readonly loadFailureCode?: (words: readonly string[]) => Promise<string | undefined>;
  /** Loads a subcommand that has its own parser. */
  readonly loadProgram?: () => Promise<Program>;
}

/** The public subcommands, grouped and ordered as in `--help`. */
export const SUBCOMMAND_GROUPS: Readonly<Record<string, Readonly<Record<string, Subcommand>>>> = {
  Inspect: {
    status: {
      description: "Show the health of each availability zone",
      load: async () => (await import("./subcommands/status/command.ts")).statusCommand(),
    },
    topology: {
      description: "Show how zones, routers and transit switches are connected",
      load: async () => (await import("./subcommands/topology/command.ts")).topologyCommand(),
    },
    route: {
      description: "List and explain routes",
      load: async () => (await import("./subcommands/route/command.ts")).routeCommand(),
    },
    watch: {
      description: "Stream changes in all zones, with their causes",
      load: async () => (await import("./subcommands/watch/command.ts")).watchCommand(),
    },
    monitor: {
      description: "Serve the health of all zones as Prometheus metrics and a web UI",
      load: async () => (await import("./subcommands/monitor/command.ts")).monitorCommand(),
    },
    export: {
      description: "Print the current configuration as a manifest",
      load: async () => (await import("./subcommands/export/command.ts")).exportCommand(),
    },
    snapshot: {
      description: "Save, show, compare and restore database snapshots",
      load: async () => (await import("./subcommands/snapshot/command.ts")).snapshotCommand(),
    },
  },
  Troubleshoot: {
    doctor: {
      description: "Check the deployment and suggest fixes",
      load: async () => (await import("./subcommands/doctor/command.ts")).doctorCommand(),
    },
    reachability: {
      description: "Check every path through the interconnection",
      load: async () => (await import("./subcommands/reachability/command.ts")).reachabilityCommand(),
    },
    trace: {
      description: "Trace a request and its reply across zones",
      load: async () => (await import("./subcommands/trace/command.ts")).traceCommand(),
    },
    gather: {
      description: "Collect a support bundle",
      load: async () => (await import("./subcommands/gather/command.ts")).gatherCommand(),
    },
  },
  Change: {
    attach: {
      description: "Attach a router to a transit switch",
      load: async () => (await import("./subcommands/attach/command.ts")).attachCommand(),
    },
    detach: {
      description: "Detach a router from a transit switch",
      load: async () => (await import("./subcommands/detach/command.ts")).detachCommand(),
    },
    apply: {
      description: "Apply a manifest to the databases",
      load: async () => (await import("./subcommands/apply/command.ts")).applyCommand(),
    },
    az: {
      description: "List, drain, remove and rename availability zones",
      load: async () => (await import("./subcommands/az/command.ts")).azCommand(),
    },
    gateway: {
      description: "List, drain and test interconnection gateways",
      load: async () => (await import("./subcommands/gateway/command.ts")).gatewayCommand(),
    },
    ipam: {
      description: "Manage the IP addresses of transit switches",
      load: async () => (await import("./subcommands/ipam/command.ts")).ipamCommand(),
    },
    rbac: {
      description: "Restrict each zone to its own rows in the IC databases",
      load: async () => (await import("./subcommands/rbac/command.ts")).rbacCommand(),
    },
    nbctl: {
      description: "Query and edit IC-NB (like ovn-ic-nbctl)",
      loadProgram: async () => (await import("../nbctl/program.ts")).nbctl,
    },
    sbctl: {
      description: "Query and edit IC-SB (like ovn-ic-sbctl)",
      loadProgram: async () => (await import("../sbctl/program.ts")).sbctl,
    },
  },
  Run: {
    sync: {
      description: "Reconcile one zone with the IC databases",
      load: async () => (await import("../sync/command.ts")).syncCommand(),
    },
    wait: {
      description: "Wait for zones, routes or ports to become ready",
      load: async () => (await import("./subcommands/wait/command.ts")).waitCommand(),
    },
    sandbox: {
      description: "Run a test deployment on this machine",
      load: async () => (await import("./subcommands/sandbox/command.ts")).sandboxCommand(),
      loadFailureCode: async (words) =>
        (await import("./subcommands/sandbox/command.ts")).formatSandboxFailure(words),
    },
  },
};

/** The public subcommands, keyed by name. */
export const SUBCOMMANDS: Readonly<Record<string, Subcommand>> = Object.fromEntries(
  Object.values(SUBCOMMAND_GROUPS).flatMap((group) => Object.entries(group)),
);

/** Internal subcommands, omitted from help and completion. */
const HIDDEN_SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  "completion-names": {
    description: "List names for shell completion",
    load: async () => (await import("./subcommands/completion-names/command.ts")).completionNamesCommand(),
  },
};

export function findSubcommand(name: string | undefined): Subcommand | undefined {
  if (name === undefined) return undefined;
  const all = { ...SUBCOMMANDS, ...HIDDEN_SUBCOMMANDS };
  return Object.hasOwn(all, name) ? all[name] : undefined;
}

/** Loads a subcommand that is parsed by Commander, and sets its description from the subcommand registry. */
export async function loadCommand({ description, load }: Subcommand): Promise<Command | undefined> {
  const command = await load?.();
  return command?.description(description);
}

/** Loads all public subcommands that are parsed by Commander. */
export async function loadCommanderSubcommands(): Promise<Command[]> {
  const all = await Promise.all(Object.values(SUBCOMMANDS).map(loadCommand));
  return all.flatMap((command) => command ?? []);
}

/**
 * Returns the full names of the public commands whose last word is `name`. This function loads every subcommand,
 * so call it only after an error.
 *
 * @param includesPrograms whether to search nbctl and sbctl, whose `remove` would be a bad answer to `az remove`
 * @example await findCommandsByName("drain", true); // ["az drain", "gateway drain"]
 */
export async function findCommandsByName(name: string, includesPrograms: boolean): Promise<string[]> {
  const found = Object.hasOwn(SUBCOMMANDS, name) ? [name] : [];
  for (const [parent, { load, loadProgram }] of Object.entries(SUBCOMMANDS)) {
    if (load === undefined && !includesPrograms) continue;
    const children =
      (await load?.())?.commands.map((child) => child.name()) ??
      (await loadProgram?.())?.groups.flatMap(({ commands }) => commands.map((child) => child.name));
    if (children?.includes(name)) found.push(`${parent} ${name}`);
  }
  return found;
}
