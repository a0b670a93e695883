// Locates the programs and schemas of an OVN installation. The installation can be the system's own (found
// through PATH), a prefix such as /opt/ovn, or a Debian root file system. Programs in a root file system are
// run through the dynamic loader of that file system.

import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { delimiter, dirname, join, resolve } from "node:path";
import { IS_STANDALONE_EXECUTABLE } from "#platform/self-exec";
import { isSandboxBin } from "./directory.ts";
import { SandboxError } from "./error.ts";

/**
 * The programs that a sandbox starts or makes available to the user, and the Debian package that contains
 * each program.
 */
const PROGRAM_PACKAGES = {
  "ovsdb-server": "openvswitch-common",
  "ovsdb-tool": "openvswitch-common",
  "ovsdb-client": "openvswitch-common",
  "ovs-appctl": "openvswitch-common",
  "ovn-appctl": "ovn-common",
  "ovn-nbctl": "ovn-common",
  "ovn-sbctl": "ovn-common",
  "ovn-trace": "ovn-common",
  "ovn-ic-nbctl": "ovn-common",
  "ovn-ic-sbctl": "ovn-common",
  "ovn-northd": "ovn-central",
  "ovn-ic": "ovn-ic",
  setpriv: "util-linux",
  openssl: "openssl",
} as const;

const SCHEMA_PACKAGES = {
  "ovn-nb.ovsschema": "ovn-central",
  "ovn-sb.ovsschema": "ovn-central",
  "ovn-ic-nb.ovsschema": "ovn-ic-db",
  "ovn-ic-sb.ovsschema": "ovn-ic-db",
} as const;

export type OvnProgram = keyof typeof PROGRAM_PACKAGES;
export type OvnSchemaFile = keyof typeof SCHEMA_PACKAGES;

const PROGRAM_NAMES = Object.keys(PROGRAM_PACKAGES) as OvnProgram[];
const SCHEMA_NAMES = Object.keys(SCHEMA_PACKAGES) as OvnSchemaFile[];
const FILE_PACKAGES = { ...PROGRAM_PACKAGES, ...SCHEMA_PACKAGES };

/**
 * The OVN programs that this package replaces. This package's versions must take precedence in the user's
 * PATH.
 */
const IC_PROGRAMS: ReadonlySet<string> = new Set(["ovn-ic", "ovn-ic-nbctl", "ovn-ic-sbctl"]);

export interface OvnInstallation {
  /** Description of the location, for error messages. */
  readonly location: string;
  /** The root directory or prefix; undefined for the system's own installation. */
  readonly root: string | undefined;
  /**
   * The dynamic loader and library directory of the installation's root file system. Undefined if the
   * programs can be run directly.
   */
  readonly loader: DynamicLoader | undefined;
  readonly programs: ReadonlyMap<OvnProgram, string>;
  readonly schemas: ReadonlyMap<OvnSchemaFile, string>;
}

interface DynamicLoader {
  readonly file: string;
  readonly libraries: string;
}

/**
 * Locates OVN's programs and schemas. Use `requirePrograms` to check that they were found.
 *
 * @param root an installation prefix or root directory. Defaults to the system's installation.
 * @param schemas the directory that contains the .ovsschema files. Defaults to the installation's schema
 * directory.
 * @throws SandboxError if `root` or `schemas` is not a directory.
 * @example const installation = findInstallation("/opt/ovn");
 */
export function findInstallation(root?: string, schemas?: string): OvnInstallation {
  const base = root === undefined ? undefined : requireDirectory("--ovn-root", root);
  const programDirs = base === undefined ? systemProgramDirs() : listPrefixedDirs(base, ["bin", "sbin"]);
  const programs = findFiles(PROGRAM_NAMES, programDirs, constants.X_OK);
  const schemaDirs =
    base === undefined
      ? systemSchemaDirs(programs.get("ovn-northd"))
      : listPrefixedDirs(base, ["share/ovn", "share/openvswitch"]);
  return {
    location: base === undefined ? "on this system's PATH" : `in ${base}`,
    root: base,
    loader: base === undefined ? undefined : findDynamicLoader(base),
    programs,
    schemas: findFiles(
      SCHEMA_NAMES,
      schemas === undefined ? schemaDirs : [requireDirectory("--schema-dir", schemas)],
      constants.R_OK,
    ),
  };
}

/**
 * Chooses the root directory for a sandbox that names none. If the system lacks one of `programs` and this program
 * runs from a checkout, the result is the OVN that `scripts/setup.sh --demo` has unpacked there.
 *
 * @param schemas see `findInstallation`
 * @returns undefined for the system's installation.
 */
export function chooseDefaultRoot(programs: readonly OvnProgram[], schemas?: string): string | undefined {
  const script = process.argv[1] ?? "";
  if (IS_STANDALONE_EXECUTABLE || !existsSync(script)) return undefined;
  const bin = dirname(realpathSync(script));
  const unpacked = join(bin, "../.cache/ovn-host");
  // Trust `../.cache` only if the script is next to this project's launch.js. For any other script, the
  // parent directory could be one that other users can write, such as /tmp.
  if (!existsSync(join(bin, "launch.js")) || !existsSync(unpacked)) return undefined;
  return listMissingFiles(findInstallation(undefined, schemas), programs).length > 0 ? unpacked : undefined;
}

function listMissingFiles(
  installation: OvnInstallation,
  programs: readonly OvnProgram[],
): (OvnProgram | OvnSchemaFile)[] {
  return [
    ...programs.filter((name) => !installation.programs.has(name)),
    ...SCHEMA_NAMES.filter((name) => !installation.schemas.has(name)),
  ];
}

function requireDirectory(option: string, path: string): string {
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) return resolve(path);
  throw new SandboxError(`${option} ${path}: no such directory`);
}

function listPrefixedDirs(base: string, names: readonly string[]): string[] {
  return ["", "usr", "usr/local"].flatMap((prefix) => names.map((name) => join(base, prefix, name)));
}

function systemProgramDirs(): string[] {
  // The servers are installed in sbin directories, which are not in an unprivileged user's PATH.
  const dirs = [...(process.env.PATH ?? "").split(delimiter), "/usr/local/sbin", "/usr/sbin", "/sbin"];
  // Skip PATH entries that belong to another sandbox, because that sandbox's programs may not match the
  // system's schemas.
  return dirs.filter((path) => path !== "" && !isSandboxBin(path));
}

/** Prefers the schemas in the prefix of `northd`, because the system may also have another release. */
function systemSchemaDirs(northd: string | undefined): string[] {
  const own = process.env.OVN_PKGDATADIR;
  const prefixed = northd === undefined ? [] : [join(northd, "../../share/ovn")];
  return [...(own ? [own] : []), ...prefixed, "/usr/share/ovn", "/usr/local/share/ovn"];
}

function findFiles<Name extends string>(
  names: readonly Name[],
  dirs: readonly string[],
  mode: number,
): Map<Name, string> {
  const found = new Map<Name, string>();
  for (const name of names) {
    // This project's Debian package renames each of OVN's programs to NAME.distrib (a dpkg diversion).
    const files = IC_PROGRAMS.has(name) ? [name, `${name}.distrib`] : [name];
    const path = dirs
      .flatMap((dir) => files.map((file) => resolve(dir, file)))
      .find(
        (candidate) =>
          isAccessibleFile(candidate, mode) && !(IC_PROGRAMS.has(name) && isOwnProgram(candidate)),
      );
    if (path !== undefined) found.set(name, path);
  }
  return found;
}

/** The standalone executable contains this text because it includes this module. */
const EXECUTABLE_MARKER = "standalone executable of ovn-ic-tools";

/**
 * Returns whether a program belongs to this package rather than to OVN. The check is needed because this
 * package's programs may come first in PATH.
 */
function isOwnProgram(path: string): boolean {
  const content = readFileSync(path);
  return /^#!.*\bnode\b/.test(content.toString("latin1", 0, 64)) || content.includes(EXECUTABLE_MARKER);
}

function isAccessibleFile(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Finds the dynamic loader of a root file system. Programs in that file system need the libc that was
 * installed with them.
 */
function findDynamicLoader(root: string): DynamicLoader | undefined {
  const lib = join(root, "usr/lib");
  if (!existsSync(join(root, "etc")) || !existsSync(lib)) return undefined;
  for (const triplet of readdirSync(lib).filter((name) => name.includes("-linux-gnu"))) {
    const libraries = join(lib, triplet);
    const file = readdirSync(libraries).find((name) => /^ld-linux.*\.so\.\d+$/.test(name));
    if (file !== undefined) return { file: join(libraries, file), libraries };
  }
  return undefined;
}

/**
 * Checks that an installation has `programs` and all schemas.
 *
 * @throws SandboxError listing the missing files and their Debian packages.
 */
export function requirePrograms(installation: OvnInstallation, programs: readonly OvnProgram[]): void {
  const missing = listMissingFiles(installation, programs);
  if (missing.length === 0) return;
  const packages = missing.map((name) => FILE_PACKAGES[name]);
  const install = `apt-get install --no-install-recommends ${[...new Set(packages)].join(" ")}`;
  const where = installation.root === undefined ? "" : ` inside ${installation.root}`;
  throw new SandboxError(`not found ${installation.location}: ${missing.join(", ")}`, {
    hints: [`on Debian, run ${install}${where}`],
  });
}

/**
 * Creates wrappers or symbolic links in `dir`/bin for the programs of a non-system OVN installation. If this
 * package has a program with the same name, OVN's program is placed in `dir`/c-bin instead. The c-bin
 * directory is not added to PATH.
 *
 * @returns the path of each program.
 */
export function linkPrograms(installation: OvnInstallation, dir: string): ReadonlyMap<OvnProgram, string> {
  const { root, loader, programs } = installation;
  if (root === undefined) return programs;
  const [bin, cBin] = [join(dir, "bin"), join(dir, "c-bin")];
  for (const made of [bin, cBin]) mkdirSync(made);
  const commands = new Map<OvnProgram, string>();
  for (const [name, target] of programs) {
    const path = join(IC_PROGRAMS.has(name) ? cBin : bin, name);
    if (loader === undefined) symlinkSync(target, path);
    else writeFileSync(path, formatWrapperScript(name, target, loader), { mode: 0o755 });
    commands.set(name, path);
  }
  return commands;
}

function formatWrapperScript(name: OvnProgram, target: string, loader: DynamicLoader): string {
  const words = [loader.file, "--inhibit-cache", "--argv0", name, "--library-path", loader.libraries, target];
  return `#!/bin/sh\nexec ${words.map(quoteForShell).join(" ")} "$@"\n`;
}

/** Quotes `text` as one word for a POSIX shell. */
export function quoteForShell(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
