// Import rules, checked by `npm run check`. An import that no rule allows is an error, so a new directory
// must be added here.

/**
 * Allows each directory under `root` to import from itself and from the layers before its own. Directories in
 * the same layer cannot import each other. Files directly in `root` form the top layer.
 *
 * @param {string} root
 * @param {string[][]} layers
 */
function layered(root, layers) {
  const rules = layers.flatMap((layer, index) =>
    layer.map((name) =>
      allow(`${root}/${name}/`, `${root}/(${[...layers.slice(0, index).flat(), name].join("|")})/`),
    ),
  );
  return [...rules, allow(`${root}/[^/]+$`, `${root}/`)];
}

/**
 * Orders the directories inside a group that `layered` treats as one. Forbids imports from a later layer and
 * from another directory of the same layer.
 *
 * @param {string} root
 * @param {string[][]} layers
 */
function ordered(root, layers) {
  return layers.flatMap((layer, index) =>
    layer.map((name) => ({
      name: "no-upward-import",
      severity: "error",
      from: { path: `^${root}/${name}/` },
      to: { path: `^${root}/`, pathNot: `^${root}/(${[...layers.slice(0, index).flat(), name].join("|")})/` },
    })),
  );
}

/**
 * Forbids imports of a directory's files from outside, except for its `index.ts`.
 *
 * @param {string} directory
 */
function requireEntryPoint(directory) {
  return {
    name: "import-only-the-index",
    severity: "error",
    from: { path: "^src/", pathNot: `^${directory}/` },
    to: { path: `^${directory}/(?!index\\.ts$)` },
  };
}

/** @param {string} from @param {string[]} targets path prefixes, as regular expressions */
function allow(from, ...targets) {
  return { from: { path: `^${from}` }, to: { path: targets.map((target) => `^${target}`) } };
}

/** @param {string[]} names */
function packages(...names) {
  return `node_modules/(${names.join("|")})/`;
}

const CLIENT = "packages/ovsdb-client-ts/src";
const CLIENT_API = `${CLIENT}/(internal/)?index\\.ts`;

export default {
  allowedSeverity: "error",
  allowed: [
    ...layered(CLIENT, [
      ["support"],
      ["transport"],
      ["jsonrpc"],
      ["session", "schema"],
      ["wire"],
      ["replica"],
      ["txn"],
      ["relays", "memory"],
      ["file"],
    ]),
    // The `generate`, `internal` and `testing` directories are separate entry points of the client package, so
    // they may import any client module.
    allow(`${CLIENT}/(generate|internal|testing)/`, `${CLIENT}/`),

    ...layered("src/core", [["util", "net", "schema"], ["model"], ["connection"], ["sync"]]),
    allow("src/core/", CLIENT_API),
    allow("src/core/connection/config-file\\.ts$", packages("smol-toml")),

    // The layers that work with all zones. The core and the drop-in programs are complete without them.
    allow("src/deployment/", "src/(core|deployment)/", CLIENT_API),
    allow("src/analysis/", "src/(core|deployment|analysis)/", CLIENT_API),
    allow("src/operations/", "src/(core|deployment|analysis|operations)/", CLIENT_API),
    allow("src/operations/manifest/parse-manifest\\.ts$", "json-schema/", packages("ajv")),
    allow("src/ping/", "src/(core|deployment|ping)/", CLIENT_API),

    allow("src/platform/", "src/(platform|core/util)/", packages("koffi")),
    allow("src/daemon/", "src/(daemon|platform|core/util)/", CLIENT_API),
    allow(
      "src/sandbox/",
      "src/(sandbox|platform|core/(util|schema|model/rbac))/",
      CLIENT_API,
      `${CLIENT}/testing/index\\.ts`,
    ),

    ...layered("src/web", [["util", "model"], ["draw"], ["components"], ["views"]]),
    allow("src/web/", "src/(analysis/topology|core/net|core/util)/", packages("cytoscape")),
    allow("src/web/components/", "src/analysis/fixes/fix-command\\.ts$"),

    { from: { path: "^src/commands/([^/]+)/" }, to: { path: "^src/commands/($1|shared)/" } },
    allow("src/commands/(multicall/|icctl/[^/]+$|[^/]+$)", "src/commands/(?!icctl/[^/]+/)"),
    allow("src/commands/icctl/[^/]+/", "src/(deployment|analysis|operations|ping)/"),
    allow("src/commands/icctl/health/monitor-client\\.ts$", "json-schema/", packages("ajv")),
    allow("src/commands/(nbctl|sbctl)/", "src/commands/ctl/"),
    allow(
      "src/commands/",
      "src/(core|daemon|platform|sandbox)/",
      CLIENT_API,
      packages("chalk", "cli-table3", "commander", "@hpcc-js", "prom-client", "yaml"),
      packages("marked", "string-width", "wrap-ansi"),
    ),

    // All code may import Node.js built-in modules, except the web UI, which runs in browsers.
    { from: { pathNot: "^src/web/" }, to: { dependencyTypes: ["core"] } },
  ],
  forbidden: [
    {
      name: "no-connection-in-facts",
      comment: "Facts and analyses work on rows that were already read, so they also work on a snapshot.",
      severity: "error",
      from: { path: "^src/(deployment|analysis)/", pathNot: "^src/deployment/(reader|probes)/" },
      to: {
        path: "^src/(deployment/(reader|probes)|core/connection)/",
        pathNot:
          "^src/core/connection/(cluster-split|component-liveness|database-liveness|server-status)\\.ts$",
      },
    },
    requireEntryPoint("src/deployment/reader"),
    requireEntryPoint("src/analysis/explain"),
    requireEntryPoint("src/analysis/trace"),
    requireEntryPoint("src/analysis/reachability"),
    requireEntryPoint("src/analysis/monitoring"),
    ...ordered("src/deployment", [["liveness"], ["state"]]),
    {
      name: "no-upward-import",
      severity: "error",
      from: { path: "^src/deployment/probes/" },
      to: { path: "^src/deployment/reader/" },
    },
    {
      name: "no-import-between-subcommands",
      severity: "error",
      from: { path: "^src/commands/icctl/subcommands/([^/]+)/" },
      to: { path: "^src/commands/icctl/subcommands/", pathNot: "^src/commands/icctl/subcommands/$1/" },
    },
    {
      name: "no-upper-layer-in-parser",
      comment: "The parser also serves sync, nbctl and sbctl, which do not load the upper layers.",
      severity: "error",
      from: { path: "^src/commands/icctl/(?!subcommands\\.ts$)[^/]+$" },
      to: { path: "^src/commands/icctl/[^/]+/" },
    },
    {
      name: "import-only-the-command",
      severity: "error",
      from: { path: "^src/commands/icctl/subcommands\\.ts$" },
      to: { path: "^src/commands/icctl/[^/]+/(?![^/]+/command\\.ts$)" },
    },
    ...ordered("src/commands/icctl", [
      ["files"],
      ["databases"],
      ["format"],
      ["change", "health"],
      ["subcommands"],
    ]),
    ...ordered("src/core/sync", [
      ["plan"],
      ["reconcilers", "scheduler", "simulation", "impact"],
      ["controller"],
      ["pass"],
    ]),
    ...ordered("src/analysis", [
      ["routing"],
      ["fixes"],
      ["explain", "faults"],
      ["trace", "events", "compatibility"],
      ["paths"],
      ["reachability"],
      ["doctor"],
      ["status"],
      ["topology"],
      ["monitoring"],
    ]),
    ...ordered("src/analysis/doctor", [
      ["identity"],
      ["facts"],
      ["baseline", "dry-run"],
      ["model"],
      ["reporting"],
      ["assessment"],
      ["checks"],
      ["run"],
      ["confirmation", "mutes"],
    ]),
    ...ordered("src/analysis/monitoring", [["shards"], ["losses", "reports"], ["incidents"]]),
    ...ordered("src/analysis/explain", [["rules"]]),
    ...ordered("src/analysis/trace", [["state"], ["endpoints"], ["stages"]]),
    ...ordered("src/analysis/reachability", [
      ["packets"],
      ["ends"],
      ["probes"],
      ["sharing", "losses", "assertions"],
    ]),
    ...ordered("src/operations", [
      ["pipeline"],
      ["wait"],
      ["ipam", "gateway", "zone", "rbac", "repair"],
      ["attach", "snapshot"],
      ["manifest"],
      ["inventory", "summary"],
    ]),
    ...ordered("src/operations/pipeline", [["session", "simulate"], ["plan"], ["commit"], ["verify"]]),
    {
      name: "no-schema-in-commands",
      comment:
        "A subcommand calls the library and formats the result. Only the ctl programs work with columns.",
      severity: "error",
      from: { path: "^src/commands/", pathNot: "^src/commands/(ctl|nbctl|sbctl)/" },
      to: { path: "^src/core/schema/" },
    },
    { name: "no-module-cycle", severity: "error", from: {}, to: { circular: true } },
    { name: "no-directory-cycle", severity: "error", scope: "folder", from: {}, to: { circular: true } },
    { name: "no-unresolved-import", severity: "error", from: {}, to: { couldNotResolve: true } },
  ],
  options: {
    // TypeScript 7 has no JavaScript API, so SWC parses the sources.
    parser: "swc",
    doNotFollow: { path: "node_modules" },
    enhancedResolveOptions: {
      exportsFields: ["exports"],
      conditionNames: ["source", "node", "import", "types", "default"],
    },
  },
};
