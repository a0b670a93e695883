/** The subcommand registry. Help, manual pages and completion are generated from it. */
import type { Command } from "commander";
import type { Program } from "../ctl/command/index.ts";

interface Subcommand {
  /** One line for help and manual pages. */
  readonly description: string;
  /** Loads a subcommand whose grammar is commander's. */
  readonly load?: () => Promise<Command>;
  /** Loads one that has a grammar of its own. */
  readonly loadProgram?: () => Promise<Program>;
}

export const SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  az: {
    description: "the life of an availability zone: drain, decommission, rename, adopt",
    load: async () => (await import("../az/command.ts")).azCommand(),
  },
  apply: {
    description: "bring the interconnection in line with a file",
    load: async () => (await import("../apply/command.ts")).applyCommand(),
  },
  attach: {
    description: "give a router its place on a transit switch: ports, address, gateways, filters",
    load: async () => (await import("../attach/command.ts")).attachCommand(),
  },
  detach: {
    description: "take a router's ports away from a transit switch, and nothing else",
    load: async () => (await import("../detach/command.ts")).detachCommand(),
  },
  doctor: {
    description: "what is wrong, why it matters, and the commands that mend it",
    load: async () => (await import("../doctor/command.ts")).doctorCommand(),
  },
  export: {
    description: "print the interconnection as a file that `ovn-ic apply` takes",
    load: async () => (await import("../export/command.ts")).exportCommand(),
  },
  gather: {
    description: "a snapshot with a diagnosis, versions and the controller's state: for who is to help",
    load: async () => (await import("../gather/command.ts")).gatherCommand(),
  },
  ipam: {
    description: "the addresses of transit switches: which are taken, and the next free one",
    load: async () => (await import("../ipam/command.ts")).ipamCommand(),
  },
  nbctl: {
    description: "edit the interconnection northbound database: the program ovn-ic-nbctl",
    loadProgram: async () => (await import("../nbctl/program.ts")).nbctl,
  },
  replay: {
    description: "what has changed, and why, from a recording",
    load: async () => (await import("../replay/command.ts")).replayCommand(),
  },
  route: {
    description: "where routes come from, where they get to, and what stops them",
    load: async () => (await import("../route/command.ts")).routeCommand(),
  },
  sandbox: {
    description: "run IC databases and availability zones on this machine",
    load: async () => (await import("../sandbox/command.ts")).sandboxCommand(),
  },
  sbctl: {
    description: "show and edit the interconnection southbound database: the program ovn-ic-sbctl",
    loadProgram: async () => (await import("../sbctl/program.ts")).sbctl,
  },
  snapshot: {
    description: "all databases in one file: save it, look at it, compare it",
    load: async () => (await import("../snapshot/command.ts")).snapshotCommand(),
  },
  status: {
    description: "how far each availability zone has come, and what holds it up",
    load: async () => (await import("../status/command.ts")).statusCommand(),
  },
  sync: {
    description: "bring this availability zone and the interconnection databases in line with each other",
    load: async () => (await import("../sync/command.ts")).syncCommand(),
  },
  topology: {
    description: "which zones, routers and ports hang together: as a tree, a graph or a page",
    load: async () => (await import("../topology/command.ts")).topologyCommand(),
  },
  trace: {
    description: "whether packets get from one place to another and back, hop by hop, and what stops them",
    load: async () => (await import("../trace/command.ts")).traceCommand(),
  },
  wait: {
    description: "until zones, routes or ports are there, or a zone is gone",
    load: async () => (await import("../wait/command.ts")).waitCommand(),
  },
  watch: {
    description: "what changes in all zones, and why, as it happens",
    load: async () => (await import("../watch/command.ts")).watchCommand(),
  },
};

/** Asked for by programs only, and in no list. */
const HIDDEN_SUBCOMMANDS: Readonly<Record<string, Subcommand>> = {
  "completion-names": {
    description: "what there is of a kind, for completion",
    load: async () => (await import("../completion-names/command.ts")).completionNamesCommand(),
  },
  "web-server": {
    description: "the page of a running controller",
    load: async () => (await import("../web-server/command.ts")).webServerCommand(),
  },
};

export function findSubcommand(name: string | undefined): Subcommand | undefined {
  if (name === undefined) return undefined;
  const all = { ...SUBCOMMANDS, ...HIDDEN_SUBCOMMANDS };
  return Object.hasOwn(all, name) ? all[name] : undefined;
}

/** Loads a commander subcommand, with the registry's description unless it sets a longer one itself. */
export async function loadCommand({ description, load }: Subcommand): Promise<Command | undefined> {
  const command = await load?.();
  return command?.description(command.description() || description);
}

/** Loads all public commander subcommands. */
export async function loadCommanderSubcommands(): Promise<Command[]> {
  const all = await Promise.all(Object.values(SUBCOMMANDS).map(loadCommand));
  return all.flatMap((command) => command ?? []);
}
