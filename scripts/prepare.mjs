// The `prepare` script: builds the package when npm installs it from a Git URL. npm does not run `prepack` then.
//
// npm clones the repository into its cache, and runs this script there twice:
//
// 1. A second npm process runs `npm install --force` in the clone, to provide the build tools.
// 2. The user's npm process runs the script just before it packs the clone.
//
// In a global installation with npm 10 or 11, the second process inherits `--global`. Instead of installing the build
// tools, it then links the clone and its programs into the prefix. This script corrects the effects of that.
//
// npm also runs the script in a checkout, for example after `npm ci`. There it does nothing.
import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  unlinkSync,
} from "node:fs";
import { basename, dirname, extname, join, resolve } from "node:path";

const root = dirname(import.meta.dirname);
const { name, bin, man } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const prefix = process.env.npm_config_global_prefix ?? "";
const globalDirectory = join(prefix, "lib/node_modules", name);

/** Returns whether `path` is the clone or a link to it. */
function leadsToClone(path) {
  return existsSync(path) && realpathSync(path) === root;
}

/** Returns whether `path` exists, and is not a link into the global installation of this package. */
function isForeignFile(path) {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return false;
  return (
    !stats.isSymbolicLink() || !resolve(dirname(path), readlinkSync(path)).startsWith(`${globalDirectory}/`)
  );
}

/** Fails if npm's `--force` would replace a file of another package, such as OVN's own `ovn-ic-nbctl`. */
function refuseToOverwrite() {
  const programs = Object.keys(bin).map((program) => join(prefix, "bin", program));
  const pages = man.map((page) => join(prefix, `share/man/man${extname(page).slice(1)}`, basename(page)));
  const conflicts = [...programs, ...pages].filter(isForeignFile);
  if (conflicts.length === 0) return;
  console.error(`${name}: cannot install in ${prefix}: it would overwrite ${conflicts.join(", ")}`);
  console.error(`hint: install in a separate directory, for example with "--prefix /opt/${name}"`);
  process.exit(1);
}

function runNode(...args) {
  execFileSync(process.execPath, args, { cwd: root, stdio: "inherit" });
}

/** Installs the locked packages in the clone. The options override those that the user's npm process exports. */
function installBuildTools() {
  const location = ["--global=false", "--location=project", `--prefix=${root}`];
  const contents = ["--include=dev", "--include=optional", "--dry-run=false", "--ignore-scripts"];
  runNode(process.env.npm_execpath, "ci", ...location, ...contents);
}

/** Restores the empty directory that npm unpacks the package into. npm deletes the clone, so a link would dangle. */
function replaceGlobalLink() {
  unlinkSync(globalDirectory);
  mkdirSync(globalDirectory);
}

if (dirname(root).endsWith("/_cacache/tmp")) {
  const isLinkedGlobally = leadsToClone(globalDirectory);
  const isFirstRun = leadsToClone(process.env.npm_config_local_prefix);
  if (isFirstRun) {
    if (isLinkedGlobally) refuseToOverwrite();
  } else {
    if (isLinkedGlobally) replaceGlobalLink();
    // npm writes this file last, so it marks a complete installation.
    if (!existsSync(join(root, "node_modules/.package-lock.json"))) installBuildTools();
    runNode("scripts/build.mjs");
  }
}
