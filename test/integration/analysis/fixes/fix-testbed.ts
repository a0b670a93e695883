/** Loads doctor test cases into real servers, and runs suggested commands on them. */

import { readFileSync } from "node:fs";
import type { JsonValue } from "ovsdb-client-ts";
import { isJsonObject } from "ovsdb-client-ts/internal";
import { expect } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { getCtlTargets } from "#commands/icctl/databases/ctl-target";
import { formatFixLines } from "#commands/icctl/format/shell-command";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { findRedirectBinding } from "#core/model/gateways/chassis";
import { findPreferredGateway, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import type { PortBinding } from "#core/schema/sb";
import type { Fix } from "#core/util/problem";
import type { DeploymentSource } from "#deployment/reader/index";
import { needInterconnection, readDeployment, readDumps } from "#deployment/reader/index";
import type { DumpResult } from "#deployment/state/database-dump";
import { isDatabaseDump } from "#deployment/state/database-dump";
import type { DeploymentDumps } from "#deployment/state/deployment-state";
import { DeploymentState } from "#deployment/state/deployment-state";
import { getZoneEnv } from "#sandbox/environment";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import type { DatabaseId } from "#test/harness/databases/names";
import { GLOBAL_TABLES, getSandboxRemotes } from "#test/harness/databases/names";
import type { JsonRow } from "#test/harness/databases/transact";
import { getRowUuid, insert } from "#test/harness/databases/transact";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { BIN_DIRECTORY } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { followGatewayPriorities } from "#test/harness/zones/gateway-claims";

/** Only detects bindings that never converge. */
const MAX_BINDING_ROUNDS = 100;

/** The SB tables that are loaded. ovn-northd derives the others from NB. */
const LOADED_SB_TABLES = ["Chassis", "Encap"];

/** Empty values in wire format. They are not written, because the server's schema may lack their columns. */
const EMPTY_VALUES = new Set(["", ["set", []], ["map", []]].map((value) => JSON.stringify(value)));

/** Two zones with real servers and ovn-northd. The controllers are stopped until `converge` is called. */
export class FixTestbed {
  readonly #lab: Lab;
  readonly #databases: DatabaseClients;
  #hasControllers = false;

  private constructor(lab: Lab) {
    this.#lab = lab;
    this.#databases = new DatabaseClients(getSandboxRemotes(lab.sandbox));
  }

  static async start(): Promise<FixTestbed> {
    return new FixTestbed(await startLab("sid"));
  }

  async stop(): Promise<void> {
    await this.#databases.close();
    await this.#lab.stop();
  }

  /** Replaces the contents of all databases. The rows keep their UUIDs, except for the single-row tables. */
  async load(dumps: DeploymentDumps): Promise<void> {
    const { icNb, icSb, zones } = dumps;
    await this.#lab.reset();
    this.#hasControllers = false;
    const [global = {}] = await this.#databases.select("ic.nb", "IC_NB_Global");
    const write = (database: DatabaseId, dump: DumpResult) => {
      const text = JSON.stringify(buildLoadOperations(dump));
      const fixtureUuid = labelToUuid("icNb", "IC_NB_Global", "IC_NB_Global");
      return this.#databases.transact(database, JSON.parse(text.replaceAll(fixtureUuid, getRowUuid(global))));
    };
    await Promise.all([
      write("ic.nb", icNb),
      write("ic.sb", icSb),
      ...zones.flatMap(({ name, nb, sb }) => [write(`${name}.sb`, sb), write(`${name}.nb`, nb)]),
    ]);
    await this.#completeSouthbound(new DeploymentState(dumps));
  }

  /** Writes the SB values that refer to rows of ovn-northd: the chassis of remote ports, and the dynamic routes. */
  async #completeSouthbound(fixture: DeploymentState): Promise<void> {
    const loaded = listZoneViews(await this.read());
    for (const [i, original] of listZoneViews(fixture).entries()) {
      const view = loaded[i];
      if (view === undefined) continue;
      const bindings = [...view.icSb.Port_Binding].flatMap(({ logical_port: name, gateway }) => {
        const binding = view.sbIndexes.portByName.get(name);
        return binding?.type === "remote" ? buildClaimOperations(view, binding, gateway) : [];
      });
      const routes = [...original.sb.Learned_Route].map(({ logical_port: uuid, ip_prefix, nexthop }) => {
        const port = view.sbIndexes.portByName.get(original.sb.Port_Binding.get(uuid)?.logical_port ?? "");
        const references = {
          datapath: ["uuid", port?.datapath ?? ""],
          logical_port: ["uuid", port?._uuid ?? ""],
        };
        return insert("Learned_Route", "route", { ...references, ip_prefix, nexthop });
      });
      await this.#databases.transact(`az${i + 1}.sb`, [...bindings, ...routes]);
    }
  }

  /** Waits for ovn-northd, binds the ports as ovn-controller would, and reads all databases. */
  async read(): Promise<DeploymentState> {
    for (let round = 0; round < MAX_BINDING_ROUNDS; round++) {
      await (this.#hasControllers ? this.#lab.settle() : this.#lab.waitForNorthd());
      const deployment = await readLabState(this.#lab);
      if (!(await this.#updateChassisRows(deployment))) return deployment;
    }
    throw new Error(`the chassis rows still change after ${MAX_BINDING_ROUNDS} rounds`);
  }

  /** Expects that the reader gives the same diagnosis from the servers as from a dump of them. */
  async expectSameDiagnosisFromDump(): Promise<void> {
    const all = getEndpoints(this.#lab.sandbox);
    const zones = all.zones.filter(({ name }) => this.#lab.activeZones.some((zone) => zone === name));
    const servers = { endpoints: { ...all, zones }, timeout: WAIT_TIMEOUT_MS, liveness: "none" } as const;
    const diagnose = async (source: DeploymentSource) => {
      const deployment = await readDeployment(source, needInterconnection());
      // The text of a finding names the first of its rows, and the order of the rows depends on the request.
      const findings = runChecks(deployment, DOCTOR_CHECKS, { verbose: true }).findings.map(
        ({ id, severity }) => `${id} ${severity}`,
      );
      const paths = analyzeReachability(deployment).groups.flatMap(({ sources, destinations, verdict }) =>
        sources.flatMap((from) => destinations.map((to) => JSON.stringify([from, to, verdict]))),
      );
      return [...findings, ...paths].sort();
    };
    expect(await diagnose(servers)).toEqual(await diagnose({ dumps: await readDumps(servers) }));
  }

  /** Starts the controllers if necessary, and reads all databases when nothing changes anymore. */
  async converge(): Promise<DeploymentState> {
    if (!this.#hasControllers) await this.#lab.startControllers(() => "ovn-ic-tools");
    this.#hasControllers = true;
    return this.read();
  }

  /**
   * Passes all printed lines of a fix to a shell. Like an interactive shell, it continues after a rejected placeholder.
   *
   * @param diagnosed the state for which the fix was suggested
   */
  async paste(block: readonly Fix[], diagnosed: DeploymentState): Promise<void> {
    for (const fix of block) await this.#run(fix, diagnosed);
  }

  /**
   * Runs a suggested command as it is printed, and confirms the plan if the command has one. The default databases
   * of the shell are those of another zone, which the command must not change.
   */
  async #run(fix: Fix, diagnosed: DeploymentState): Promise<void> {
    const { zone, argv, host, placeholders, isAlternative } = fix;
    const isChange = argv[0] === "ovn-icctl" && argv[1] !== "sync";
    const isRun = placeholders === undefined && !isAlternative;
    if (isChange && isRun) await this.converge();
    // A drain waits until the port has moved.
    const stopClaiming =
      isChange && isRun ? await followGatewayPriorities(this.#lab.sandbox, "az1") : undefined;
    const { env, azs } = this.#lab.sandbox;
    const [own, other] =
      diagnosed.getConfigIndex(zone ?? "") === 1 ? (["az2", "az1"] as const) : (["az1", "az2"] as const);
    // A command for a host uses the control sockets of that host.
    const place = azs.get(host === undefined ? other : own);
    const ctlTargets = getCtlTargets(getEndpoints(this.#lab.sandbox), diagnosed);
    const script = formatFixLines(
      isChange ? { ...fix, argv: [...argv, "--yes"] } : fix,
      PLAIN_PALETTE,
      ctlTargets,
    ).join("\n");
    const untouched = isRun ? [other] : [own, other];
    const listRecords = () => untouched.flatMap((name) => this.#listCtlTransactions(name));
    const earlier = listRecords();
    const { stdout, stderr, status } = await runProgram(["sh", "-c", script], {
      ...process.env,
      ...env,
      ...(place && getZoneEnv(place)),
      PATH: `${BIN_DIRECTORY}:${env["PATH"]}`,
    });
    await stopClaiming?.();
    const isRejected = !isRun && !isAlternative;
    expect(status !== 0, `${script}\n${stdout}${stderr}`).toBe(isRejected);
    if (!isRun) expect(stdout, script).toBe("");
    const added = listRecords().filter((record) => !earlier.includes(record));
    expect(added, `the changes in ${untouched.join()} by ${script}`).toEqual([]);
  }

  /**
   * Lists the records that ctl programs have written to a zone's database files. A comparison of rows would also
   * report the controller's reaction to a fix in the other zone.
   */
  #listCtlTransactions(zone: "az1" | "az2"): string[] {
    return (["nb", "sb"] as const)
      .flatMap((database) => readFileSync(this.#databases.file(`${zone}.${database}`), "utf8").split("\n"))
      .filter((record) => /"_comment":"[^"]*ovn-[ns]bctl/.test(record));
  }

  /**
   * Does the work of ovn-controller: binds each gateway port to its preferred chassis and each VM to the zone's
   * gateway, and withdraws dynamic routes. Returns whether any row changed.
   */
  async #updateChassisRows(deployment: DeploymentState): Promise<boolean> {
    let hasChanged = false;
    for (const [i, view] of listZoneViews(deployment).entries()) {
      const operations = [
        ...[...view.nb.Logical_Router_Port].flatMap((port) =>
          buildClaimOperations(
            view,
            findRedirectBinding(view, port.name),
            findPreferredGateway(resolvePortGateways(view, port))?.chassis,
          ),
        ),
        ...buildWithdrawOperations(view),
        ...[...view.sb.Port_Binding].flatMap((binding) =>
          binding.type === "" ? buildClaimOperations(view, binding, `gw${i + 1}`) : [],
        ),
      ];
      if (operations.length === 0) continue;
      hasChanged = true;
      await this.#databases.transact(`az${i + 1}.sb`, operations);
    }
    return hasChanged;
  }
}

/** Returns the views of the first and the second zone, regardless of their names. */
export function listZoneViews({ dumps, loadedZones }: DeploymentState): ZoneView[] {
  return dumps.zones.flatMap(
    (zoneDumps) => [...loadedZones.values()].find((zone) => zone.dumps === zoneDumps)?.view ?? [],
  );
}

function buildClaimOperations(view: ZoneView, binding: PortBinding | undefined, name = ""): JsonValue[] {
  const chassis = view.sbIndexes.chassisByName.get(name)?._uuid;
  if (binding === undefined || chassis === undefined || binding.chassis === chassis) return [];
  const where = [["_uuid", "==", ["uuid", binding._uuid]]];
  return [{ op: "update", table: "Port_Binding", where, row: { chassis: ["uuid", chassis] } }];
}

/** Deletes the dynamic routes of the ports on which learning is disabled. */
function buildWithdrawOperations({ sb, nbIndexes }: ZoneView): JsonValue[] {
  return [...sb.Learned_Route].flatMap(({ _uuid, logical_port: binding }) => {
    const port = nbIndexes.routerPortByName.get(sb.Port_Binding.get(binding)?.logical_port ?? "");
    if (port?.options.get("dynamic-routing-no-learning") !== "true") return [];
    return { op: "delete", table: "Learned_Route", where: [["_uuid", "==", ["uuid", _uuid]]] };
  });
}

function buildLoadOperations(dump: DumpResult): JsonValue[] {
  if (!isDatabaseDump(dump)) throw new Error(`the fixture has no ${dump.database}`);
  const tables = Object.entries(dump.tables).filter(
    ([table]) => dump.database !== "sb" || LOADED_SB_TABLES.includes(table),
  );
  return tables.flatMap(([table, rows]) =>
    rows.filter(isJsonObject).map((json: JsonRow): JsonValue => {
      const { _uuid, ...columns } = json;
      if (table === GLOBAL_TABLES[dump.database]) {
        const kept = Object.entries(columns).filter(([name]) =>
          ["name", "options", "external_ids", "ipsec"].includes(name),
        );
        return { op: "update", table, where: [], row: Object.fromEntries(kept) };
      }
      const set = Object.entries(columns).filter(([, value]) => !EMPTY_VALUES.has(JSON.stringify(value)));
      return { op: "insert", table, uuid: getRowUuid(json), row: Object.fromEntries(set) };
    }),
  );
}
