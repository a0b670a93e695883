// Runs OVN Interconnection on one machine: the IC databases and any number of availability zones, on unix
// sockets in one directory. Each database has its own ovsdb-server, as in production.

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { JsonObject, OvsSchema } from "ovsdb-client-ts";
import { onAbort, readTextFile } from "ovsdb-client-ts/internal";
import { formatDatabaseFile } from "ovsdb-client-ts/testing";
import { extendSchema } from "#core/model/rbac/index";
import { ADVERTISE_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import { INPUT_LIMITS } from "#core/util/input-limits";
import { describeErrno } from "#core/util/system-error";
import type { IcAccess, SandboxLayout, SandboxZone } from "./directory.ts";
import {
  createSandboxDirectory,
  getCredentials,
  getRestrictedAccess,
  removeSandboxDirectory,
} from "./directory.ts";
import { buildZoneScripts, getSandboxEnv, getZoneEnv } from "./environment.ts";
import { SandboxError } from "./error.ts";
import type { OvnInstallation, OvnProgram, OvnSchemaFile } from "./installation.ts";
import { chooseDefaultRoot, findInstallation, linkPrograms, requirePrograms } from "./installation.ts";
import type { ControllerKind, SandboxOptions } from "./options.ts";
import { listRequiredPrograms, validateSandboxOptions } from "./options.ts";
import type { SandboxProcess } from "./processes.ts";
import { ProcessGroup, runToCompletion } from "./processes.ts";
import { buildRbacOperations, chooseRestrictedPorts, createCertificates, formatTlsArgs } from "./rbac.ts";

/** A running sandbox. */
export interface Sandbox {
  readonly dir: string;
  /** Remotes of the IC databases. */
  readonly icNb: string;
  readonly icSb: string;
  readonly azs: ReadonlyMap<string, SandboxZone>;
  /** Environment for child processes. See `getSandboxEnv`. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly layout: SandboxLayout;
  /** The processes, keyed by name: `ic-nb`, `ic-sb`, `az1/nb`, `az1/sb`, `az1/northd`, `az1/ovn-ic`. */
  readonly processes: ReadonlyMap<string, SandboxProcess>;
  /** Returns the remotes and credentials with which a zone's builtin controller uses the IC databases. */
  getIcAccess(az: string): IcAccess;
  /**
   * Starts a controller for a zone, in addition to any controllers that are already running. Resolves when
   * the zone is registered in IC-SB.
   */
  startController(az: string, kind: ControllerKind): Promise<SandboxProcess>;
  /**
   * Runs an OVN program and returns its output. If `az` is given, the program runs with that zone's
   * environment. Otherwise, it runs with the sandbox's environment.
   *
   * @throws SandboxError if the program fails. The message includes the program's standard error.
   */
  run(program: OvnProgram, args: readonly string[], az?: string): Promise<string>;
  /** Stops all processes and removes the directory. */
  stop(): Promise<void>;
}

/**
 * Starts a sandbox. Resolves when ovn-northd has populated the databases and the controllers have registered
 * their zones.
 *
 * @throws SandboxError if a program is missing, the directory is in use or a server fails. All processes are
 *   stopped first.
 * @example
 *   const sandbox = await startSandbox({ azs: ["az1", "az2"], routes: true, controllers: new Map([["az1", "c"]]) });
 *   await sandbox.run("ovn-nbctl", ["lr-add", "lr1"], "az1");
 *   await sandbox.stop();
 */
export async function startSandbox(options: SandboxOptions = {}): Promise<Sandbox> {
  const azs = options.azs ?? ["az1", "az2"];
  validateSandboxOptions(options, azs);
  const programs = listRequiredPrograms(options);
  const root = options.ovnRoot ?? chooseDefaultRoot(programs, options.schemas);
  const installation = findInstallation(root, options.schemas);
  requirePrograms(installation, programs);
  const setpriv = findInstallation().programs.get("setpriv");
  if (setpriv === undefined)
    throw new SandboxError("setpriv not found in PATH", {
      hints: ["on Debian, run apt-get install util-linux"],
    });
  if (options.rbac && !findInstallation().programs.has("openssl"))
    throw new SandboxError("--rbac: openssl not found in PATH", {
      hints: ["on Debian, run apt-get install openssl"],
    });
  const ports = options.rbac ? await chooseRestrictedPorts() : undefined;
  options.signal?.throwIfAborted();
  const layout = createSandboxDirectory(azs, options.dir, installation.root !== undefined, ports);
  const group = new ProcessGroup(layout.dir, setpriv, options.keep ?? false);
  group.onUnexpectedExit = (process) => options.onUnexpectedExit?.(process);
  const sandbox = new RunningSandbox(layout, group, installation, options);
  const removeAbortListener = onAbort(options.signal, () => sandbox.abort());
  try {
    await sandbox.start();
    options.signal?.throwIfAborted();
    return sandbox;
  } catch (error) {
    await sandbox.stop();
    throw options.signal?.aborted ? options.signal.reason : error;
  } finally {
    removeAbortListener();
  }
}

/** Returns the current environment without OVN and OVS variables. */
function getCleanEnv(): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^OV[NS]_/.test(name)));
}

class RunningSandbox implements Sandbox {
  readonly layout: SandboxLayout;
  readonly azs: ReadonlyMap<string, SandboxZone>;
  readonly #group: ProcessGroup;
  readonly #installation: OvnInstallation;
  readonly #options: SandboxOptions;
  readonly #abortController = new AbortController();
  #commands: ReadonlyMap<OvnProgram, string> = new Map();
  /** The programs that were started by `#run` and are still running. */
  readonly #running = new Set<Promise<string>>();

  constructor(
    layout: SandboxLayout,
    group: ProcessGroup,
    installation: OvnInstallation,
    options: SandboxOptions,
  ) {
    this.layout = layout;
    this.azs = new Map(layout.azs.map((zone) => [zone.name, zone]));
    this.#group = group;
    this.#installation = installation;
    this.#options = options;
  }

  get dir(): string {
    return this.layout.dir;
  }

  get icNb(): string {
    return this.layout.icNb;
  }

  get icSb(): string {
    return this.layout.icSb;
  }

  get env(): Record<string, string | undefined> {
    return getSandboxEnv(this.layout);
  }

  get processes(): ReadonlyMap<string, SandboxProcess> {
    return this.#group.processes;
  }

  async start(): Promise<void> {
    for (const [name, script] of buildZoneScripts(this.layout))
      writeFileSync(join(this.layout.azBin, name), script, { mode: 0o755 });
    this.#commands = linkPrograms(this.#installation, this.dir);
    const ic = this.#startIc();
    await Promise.all([ic, ...this.layout.azs.map((zone) => this.#startZone(zone, ic))]);
  }

  async #startIc(): Promise<void> {
    const { icDir, azs, restrictedPorts: ports } = this.layout;
    if (ports !== undefined) await createCertificates(icDir, azs, (args) => this.#runFile("openssl", args));
    await Promise.all([
      this.#startDatabase(
        "ic-nb",
        join(icDir, "ovn_ic_nb_db"),
        "ovn-ic-nb.ovsschema",
        { IC_NB_Global: {} },
        ports && { globalTable: "IC_NB_Global", port: ports.icNb },
      ),
      this.#startDatabase(
        "ic-sb",
        join(icDir, "ovn_ic_sb_db"),
        "ovn-ic-sb.ovsschema",
        { IC_SB_Global: {} },
        ports && { globalTable: "IC_SB_Global", port: ports.icSb },
      ),
    ]);
  }

  async #startZone(zone: SandboxZone, ic: Promise<void>): Promise<void> {
    const { name, dir } = zone;
    const routes = [ADVERTISE_OPTION.name, LEARN_OPTION.name].map((option) => [option, "true"]);
    const options = ["map", this.#options.routes ? routes : []];
    await Promise.all([
      this.#startDatabase(`${name}/nb`, join(dir, "ovnnb_db"), "ovn-nb.ovsschema", {
        NB_Global: { name, options },
      }),
      this.#startDatabase(`${name}/sb`, join(dir, "ovnsb_db"), "ovn-sb.ovsschema", { SB_Global: {} }),
    ]);
    if (this.#options.northd !== false) await this.#startNorthd(zone);
    const kind = this.#options.controllers?.get(name);
    if (kind === undefined) return;
    await ic;
    await this.startController(name, kind);
  }

  async #startDatabase(
    name: string,
    base: string,
    schema: OvnSchemaFile,
    rows: Readonly<Record<string, JsonObject>>,
    rbac?: { readonly globalTable: string; readonly port: number },
  ): Promise<void> {
    const file = `${base}.db`;
    const source = this.#installation.schemas.get(schema) ?? schema;
    let text: string;
    try {
      text = readTextFile(source, INPUT_LIMITS.schema);
      if (rbac !== undefined) text = JSON.stringify(extendSchema(JSON.parse(text)));
      writeFileSync(file, formatDatabaseFile(text, rows), { mode: 0o640 });
    } catch (error) {
      throw new SandboxError(`cannot create ${file} from ${source}: ${describeErrno(error)}`, {
        cause: error,
      });
    }
    let rbacArgs: string[] = [];
    if (rbac !== undefined) {
      const extended: OvsSchema = JSON.parse(text);
      const operations = buildRbacOperations(extended, rbac.globalTable, rbac.port);
      await this.#run("ovsdb-tool", ["transact", file, JSON.stringify([extended.name, ...operations])]);
      const tls = formatTlsArgs(getCredentials(this.layout.icDir, this.layout.icDir));
      rbacArgs = [`--remote=db:${extended.name},${rbac.globalTable},connections`, ...tls];
    }
    await this.#group.start({
      name,
      role: "server",
      file: this.#command("ovsdb-server"),
      args: [`--remote=punix:${base}.sock`, ...rbacArgs, `--unixctl=${base}.ctl`, ...daemonArgs(base), file],
      env: getCleanEnv(),
      log: `${base}.log`,
      socket: `${base}.sock`,
    });
  }

  async #startNorthd(zone: SandboxZone): Promise<void> {
    const base = join(zone.dir, "ovn-northd");
    const northd = await this.#group.start({
      name: `${zone.name}/northd`,
      role: "client",
      file: this.#command("ovn-northd"),
      args: [`--ovnnb-db=${zone.nb}`, `--ovnsb-db=${zone.sb}`, ...daemonArgs(base)],
      env: this.#zoneEnv(zone),
      log: `${base}.log`,
    });
    await northd.whileUp(this.#run("ovn-nbctl", [`--db=${zone.nb}`, "--wait=sb", "sync"]));
  }

  getIcAccess(az: string): IcAccess {
    const { rbac, unrestrictedZones = [this.layout.azs[0]?.name] } = this.#options;
    if (rbac && !unrestrictedZones.includes(az)) return getRestrictedAccess(this.layout, this.#zone(az).name);
    return { icNb: this.icNb, icSb: this.icSb };
  }

  async startController(az: string, kind: ControllerKind): Promise<SandboxProcess> {
    const zone = this.#zone(az);
    let base = join(zone.dir, "ovn-ic");
    let name = `${az}/ovn-ic`;
    for (let number = 2; this.processes.has(name); number++) {
      base = join(zone.dir, `ovn-ic-${number}`);
      name = `${az}/ovn-ic-${number}`;
    }
    const [file = "", ...before] = this.#controllerCommand(kind);
    const databases = [`--ovnnb-db=${zone.nb}`, `--ovnsb-db=${zone.sb}`];
    const { icNb, icSb, tls }: IcAccess = kind === "c" ? this.layout : this.getIcAccess(az);
    databases.push(`--ic-nb-db=${icNb}`, `--ic-sb-db=${icSb}`);
    const args = [...before, ...databases, ...(tls ? formatTlsArgs(tls) : []), ...daemonArgs(base)];
    const log = `${base}.log`;
    const controller = await this.#group.start({
      name,
      role: "client",
      file,
      args,
      env: this.#zoneEnv(zone),
      log,
    });
    try {
      const wait = [`--db=${this.icSb}`, "--timeout=60", "wait-until", "Availability_Zone", az];
      await controller.whileUp(this.#run("ovn-ic-sbctl", wait));
    } catch (error) {
      await controller.stop();
      throw error;
    }
    return controller;
  }

  #controllerCommand(kind: ControllerKind): string[] {
    if (kind === "c") return [this.#command("ovn-ic")];
    const { ovnIc } = this.#options;
    if (ovnIc === undefined) throw new SandboxError('a "builtin" controller requires the ovnIc option');
    return [...ovnIc];
  }

  async run(program: OvnProgram, args: readonly string[], az?: string): Promise<string> {
    const zone = az === undefined ? {} : getZoneEnv(this.#zone(az));
    return runToCompletion(this.#command(program), args, { ...getCleanEnv(), ...this.env, ...zone });
  }

  /** Cancels startup. */
  abort(): void {
    this.#abortController.abort();
  }

  async stop(): Promise<void> {
    this.abort();
    await this.#group.stop();
    await Promise.allSettled(this.#running); // A program that is still running could write to the directory.
    removeSandboxDirectory(this.layout);
  }

  async #run(program: OvnProgram, args: readonly string[]): Promise<string> {
    return this.#runFile(this.#command(program), args);
  }

  async #runFile(file: string, args: readonly string[]): Promise<string> {
    const { signal } = this.#abortController;
    signal.throwIfAborted();
    const run = runToCompletion(file, args, getCleanEnv(), signal);
    this.#running.add(run);
    try {
      return await run;
    } finally {
      this.#running.delete(run);
    }
  }

  #command(program: OvnProgram): string {
    const command = this.#commands.get(program);
    if (command === undefined) throw new SandboxError(`not found in this OVN installation: ${program}`);
    return command;
  }

  #zone(az: string): SandboxZone {
    const zone = this.azs.get(az);
    if (zone === undefined)
      throw new SandboxError(`unknown zone "${az}": this sandbox has ${[...this.azs.keys()].join(", ")}`);
    return zone;
  }

  #zoneEnv(zone: SandboxZone): NodeJS.ProcessEnv {
    return { ...getCleanEnv(), OVN_RUNDIR: zone.dir };
  }
}

/** Returns the arguments that make an OVS or OVN daemon write a pidfile and log only to a file. */
function daemonArgs(base: string): string[] {
  return [`--pidfile=${base}.pid`, `--log-file=${base}.log`, "-vconsole:off", "-vsyslog:off"];
}
