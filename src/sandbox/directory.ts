// Layout of a sandbox directory:
//
//   sandbox.json      the layout; creating this file claims the directory
//   processes.jsonl   one line per process, written as soon as it is spawned
//   ic/, AZ/          run directories with OVN's standard file names, usable as OVN_RUNDIR; with
//                     RBAC, they also contain the keys and certificates
//   config.toml       the zones, for commands such as `ovn-icctl status`
//   az-bin/           in_AZ scripts, which run a command in a zone
//   bin/, c-bin/      programs of a non-system OVN installation
//
// Other files are never touched. Files owned by another user are not trusted (see ownership.ts).

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { describeErrno, getErrno } from "#core/util/system-error";
import { SandboxError } from "./error.ts";
import { assertOwnedByUser, readOwnedFile } from "./ownership.ts";
import type { ProcessIdentity } from "./process-identity.ts";
import { isProcessAlive } from "./process-identity.ts";

/** The run directory and database remotes of one availability zone. Each remote has the form `unix:PATH`. */
export interface SandboxZone {
  readonly name: string;
  readonly dir: string;
  readonly nb: string;
  readonly sb: string;
}

/** Paths of the PEM files with which a zone or a server authenticates itself and its peer. */
export interface SandboxCredentials {
  readonly privateKey: string;
  readonly certificate: string;
  readonly caCert: string;
}

/** Returns the credentials that a sandbox with RBAC keeps in the run directory `runDir`. */
export function getCredentials(runDir: string, icDir: string): SandboxCredentials {
  return {
    privateKey: join(runDir, "key.pem"),
    certificate: join(runDir, "cert.pem"),
    caCert: join(icDir, "ca-cert.pem"),
  };
}

/** The loopback ports on which the IC databases enforce RBAC. */
export interface RestrictedPorts {
  readonly icNb: number;
  readonly icSb: number;
}

/** The remotes of the IC databases, and the credentials that the remotes require. */
export interface IcAccess {
  readonly icNb: string;
  readonly icSb: string;
  readonly tls?: SandboxCredentials;
}

/**
 * Returns the restricted listeners and a zone's credentials.
 *
 * @throws SandboxError if the sandbox does not use RBAC.
 */
export function getRestrictedAccess(layout: SandboxLayout, zone: string): Required<IcAccess> {
  const { restrictedPorts: ports, dir, icDir } = layout;
  if (ports === undefined) throw new SandboxError(`${dir}: sandbox was started without --rbac`);
  const tls = getCredentials(join(dir, zone), icDir);
  return { icNb: `ssl:127.0.0.1:${ports.icNb}`, icSb: `ssl:127.0.0.1:${ports.icSb}`, tls };
}

/** Contents of sandbox.json. */
export interface SandboxLayout {
  readonly dir: string;
  /** Whether the sandbox created the directory, and must therefore remove it. */
  readonly ownsDirectory: boolean;
  readonly icDir: string;
  readonly icNb: string;
  readonly icSb: string;
  /** Undefined if the sandbox does not use RBAC. */
  readonly restrictedPorts?: RestrictedPorts;
  readonly azs: readonly SandboxZone[];
  /** Directory of the `in_AZ` scripts, such as `in_az1`, each of which runs a command in one zone. */
  readonly azBin: string;
  /** Directories to prepend to PATH. */
  readonly path: string;
}

/**
 * One line of processes.jsonl. The "owner" role identifies a foreground `ovn-icctl sandbox` process. When the
 * owner exits, it stops the other processes.
 */
export interface RecordedProcess extends ProcessIdentity {
  readonly name: string;
  readonly role: "owner" | "client" | "server";
}

/** Returns the path of the config file that lists the sandbox's zones. */
export function getSandboxConfigPath({ dir }: Pick<SandboxLayout, "dir">): string {
  return join(dir, "config.toml");
}

function formatConfig({ icNb, icSb, azs }: SandboxLayout): string {
  // A JSON string is also a valid TOML basic string.
  const section = (name: string, nb: string, sb: string) =>
    `[${name}]\nnb = ${JSON.stringify(nb)}\nsb = ${JSON.stringify(sb)}\n`;
  const zones = azs.map(({ name, nb, sb }) => section(`zones.${JSON.stringify(name)}`, nb, sb));
  return [section("ic", icNb, icSb), ...zones].join("\n");
}

/** Size of sun_path (unix(7)), minus the terminating NUL. */
const MAX_SOCKET_PATH_BYTES = 107;
/**
 * The longest socket name that can occur in a zone's run directory. The name contains the largest possible
 * pid.
 */
const LONGEST_SOCKET_NAME = "ovn-northd.4194304.ctl";

/**
 * Reserves a directory for a new sandbox. If `dir` is given, that directory must be empty or must not exist.
 * If `dir` is omitted, a temporary directory is created.
 *
 * @throws SandboxError if the directory is in use or not empty, or if its path is too long for unix sockets.
 */
export function createSandboxDirectory(
  azs: readonly string[],
  dir?: string,
  hasBin = false,
  restrictedPorts?: RestrictedPorts,
): SandboxLayout {
  const path = dir === undefined ? mkdtempSync(join(tmpdir(), "ovn-ic-")) : resolve(dir);
  const ownsDirectory = dir === undefined || !existsSync(path);
  try {
    checkPath(path, azs);
    if (!existsSync(path)) mkdirSync(path);
    assertOwnedByUser(path);
    const layout = { ...buildLayout(path, azs, ownsDirectory, hasBin), restrictedPorts };
    assertEmptyDirectory(path);
    // The "wx" flag fails if the file exists, so two sandboxes that start at the same time cannot both use
    // the directory.
    writeFileSync(join(path, "sandbox.json"), `${JSON.stringify(layout, undefined, 2)}\n`, {
      flag: "wx",
    });
    writeFileSync(getSandboxConfigPath(layout), formatConfig(layout));
    for (const made of [layout.icDir, layout.azBin, ...layout.azs.map((zone) => zone.dir)]) mkdirSync(made);
    return layout;
  } catch (error) {
    if (dir === undefined) rmSync(path, { recursive: true, force: true });
    if (getErrno(error) === "EEXIST") throw directoryInUseError(path);
    if (error instanceof SandboxError || !(error instanceof Error)) throw error;
    throw new SandboxError(`--dir ${path}: ${describeErrno(error)}`, { cause: error });
  }
}

function checkPath(path: string, azs: readonly string[]): void {
  if (/[,\n]/.test(path))
    throw new SandboxError(`--dir ${path}: OVSDB remotes cannot contain commas or line breaks`);
  for (const az of azs) {
    const surplus = Buffer.byteLength(join(path, az, LONGEST_SOCKET_NAME)) - MAX_SOCKET_PATH_BYTES;
    if (surplus > 0) {
      throw new SandboxError(`--dir ${path}: path is ${surplus} bytes too long for unix sockets`);
    }
  }
}

function assertEmptyDirectory(path: string): void {
  const entries = readdirSync(path);
  if (entries.includes("sandbox.json")) throw directoryInUseError(path);
  if (entries.length > 0) {
    throw new SandboxError(`--dir ${path}: directory is not empty`);
  }
}

function directoryInUseError(path: string): SandboxError {
  const alive = readProcesses(path).filter(isProcessAlive);
  const state =
    alive.length > 0 ? "a sandbox is already running there" : "contains files from an earlier sandbox";
  return new SandboxError(`--dir ${path}: ${state}`, {
    hints: [`use another directory, or run ovn-icctl sandbox --stop ${path}`],
  });
}

/** Returns the paths of a sandbox in `dir`, without creating them. */
export function buildLayout(
  dir: string,
  azs: readonly string[],
  ownsDirectory: boolean,
  hasBin: boolean,
): SandboxLayout {
  const icDir = join(dir, "ic");
  const azBin = join(dir, "az-bin");
  return {
    dir,
    ownsDirectory,
    icDir,
    icNb: `unix:${join(icDir, "ovn_ic_nb_db.sock")}`,
    icSb: `unix:${join(icDir, "ovn_ic_sb_db.sock")}`,
    azs: azs.map((name) => {
      const zoneDir = join(dir, name);
      const [nb, sb] = ["ovnnb_db.sock", "ovnsb_db.sock"].map((file) => `unix:${join(zoneDir, file)}`);
      return { name, dir: zoneDir, nb: nb ?? "", sb: sb ?? "" };
    }),
    azBin,
    path: hasBin ? `${join(dir, "bin")}:${azBin}` : azBin,
  };
}

/**
 * Reads the layout of the sandbox in `dir`.
 *
 * @throws SandboxError if `dir` is not a sandbox.
 */
export function readSandboxLayout(dir: string): SandboxLayout {
  const path = resolve(dir);
  if (existsSync(path)) assertOwnedByUser(path);
  const text = readOwnedFile(join(path, "sandbox.json"));
  if (text === null) throw new SandboxError(`${path}: not a sandbox (no sandbox.json)`);
  const value = parseObject(text);
  const azs = value?.azs;
  if (value === undefined || typeof value.ownsDirectory !== "boolean" || !Array.isArray(azs)) {
    throw new SandboxError(`${path}/sandbox.json: not a valid sandbox file; remove it if it is not needed`);
  }
  const names = azs
    .map((zone: unknown) => (isJsonObject(zone) ? zone.name : undefined))
    .filter(isValidZoneName);
  const layout = buildLayout(path, names, value.ownsDirectory, existsSync(join(path, "bin")));
  const { icNb, icSb } = isJsonObject(value.restrictedPorts) ? value.restrictedPorts : {};
  if (typeof icNb !== "number" || typeof icSb !== "number") return layout;
  return { ...layout, restrictedPorts: { icNb, icSb } };
}

/**
 * Reads the layout of a sandbox that has at least one running process.
 *
 * @throws SandboxError if `dir` is not a sandbox, or all its processes have exited.
 */
export function readRunningSandbox(dir: string): SandboxLayout {
  const layout = readSandboxLayout(dir);
  if (readProcesses(layout.dir).some(isProcessAlive)) return layout;
  throw new SandboxError(`${layout.dir}: sandbox is not running`, {
    hints: [`clean up with ovn-icctl sandbox --stop ${layout.dir}`],
  });
}

/** Returns whether `name` is a valid zone name. A zone name is also used as a directory name. */
export function isValidZoneName(name: unknown): name is string {
  return typeof name === "string" && /^[A-Za-z0-9_][A-Za-z0-9_.-]*$/.test(name) && !RESERVED_NAMES.has(name);
}

const RESERVED_NAMES: ReadonlySet<string> = new Set([
  "ic",
  "az-bin",
  "bin",
  "c-bin",
  "sandbox.json",
  "config.toml",
  "processes.jsonl",
]);

/** Records a process in processes.jsonl. Call this function as soon as the pid is known. */
export function recordProcess(dir: string, process: RecordedProcess): void {
  appendFileSync(join(dir, "processes.jsonl"), `${JSON.stringify(process)}\n`);
}

/**
 * Returns all recorded processes, including those that have exited.
 *
 * @throws SandboxError if the file belongs to another user.
 */
export function readProcesses(dir: string): RecordedProcess[] {
  const text = readOwnedFile(join(dir, "processes.jsonl"));
  if (text === null) return [];
  return text.split("\n").flatMap((line) => {
    const value = line === "" ? undefined : parseObject(line);
    if (value === undefined) return []; // The last line of the file may be truncated.
    const { name, role, pid, startTime } = value;
    if (typeof name !== "string" || typeof startTime !== "string") return [];
    if (typeof pid !== "number" || !Number.isSafeInteger(pid) || pid < 2) return [];
    if (role !== "owner" && role !== "client" && role !== "server") return [];
    return [{ name, role, pid, startTime }];
  });
}

/** Returns whether `path` is one of the directories in which a sandbox keeps its executables. */
export function isSandboxBin(path: string): boolean {
  return existsSync(join(path, "../sandbox.json"));
}

/**
 * Removes the sandbox's files. If the sandbox created its directory, the directory is also removed, provided
 * that it is empty.
 */
export function removeSandboxDirectory(layout: SandboxLayout): void {
  const { dir } = layout;
  const made = [
    layout.icDir,
    ...layout.azs.map((zone) => zone.dir),
    layout.azBin,
    join(dir, "bin"),
    join(dir, "c-bin"),
  ];
  const files = ["config.toml", "processes.jsonl", "sandbox.json"].map((name) => join(dir, name));
  for (const path of [...made, ...files]) {
    rmSync(path, { recursive: true, force: true });
  }
  if (!layout.ownsDirectory) return;
  try {
    rmdirSync(dir);
  } catch (error) {
    if (getErrno(error) !== "ENOTEMPTY" && getErrno(error) !== "ENOENT") throw error;
  }
}

function parseObject(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}
