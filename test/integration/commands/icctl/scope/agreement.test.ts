// A property test: after random changes to tenants that use the same addresses, reading one routing domain or the
// interconnection gives the same answers as reading everything. OVSDB_TEST_SCOPE_ROUNDS sets the number of rounds.

import { describe, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute } from "#analysis/explain/index";
import { analyzeReachability } from "#analysis/reachability/index";
import { traceFamily } from "#analysis/trace/index";
import { SCHEMAS } from "#core/model/index";
import { dumpDeployment } from "#deployment/reader/dump-deployment";
import { EVERYTHING, readDeployment } from "#deployment/reader/index";
import { selectDomains } from "#deployment/scope/select-domains";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { DeploymentState, getTable } from "#deployment/state/deployment-state";
import { attachRouter } from "#operations/attach/attach-router";
import { detachRouter } from "#operations/attach/detach-router";
import type { ChangeResult } from "#operations/pipeline/index";
import { ChangeError, ChangeSession } from "#operations/pipeline/index";
import { joinCtlCommands } from "#sandbox/command-line";
import type { Sandbox } from "#sandbox/index";
import { describeTenant } from "#sandbox/layouts/tenants";
import { describeDiagnosis, selectInterconnection } from "#test/harness/analysis/interconnection";
import { DatabaseClients } from "#test/harness/databases/database-clients";
import { getSandboxRemotes } from "#test/harness/databases/names";
import { shareTenants } from "#test/harness/icctl/tenants";
import { createRandom, pickRandom, SEED } from "#test/harness/random";
import { WAIT_TIMEOUT_MS, waitUntil } from "#test/harness/wait";
import { getEndpoints } from "#test/harness/zones/endpoints";
import { buildUnattachedTenants } from "#test/harness/zones/unattached-tenants";
import type { ChangedTenant } from "./tenant-changes.ts";
import { PUBLIC_NETWORK_COMMANDS, TENANT_CHANGES } from "./tenant-changes.ts";

const ROUNDS = Number(process.env.OVSDB_TEST_SCOPE_ROUNDS ?? 2);
const CHANGES_PER_ROUND = 7;
const TENANTS = Math.max(8, Math.ceil(ROUNDS * 1.5));
const ZONES = ["az1", "az2", "az3"];
const getTenants = shareTenants({ tenants: TENANTS, azs: ZONES });
const random = createRandom(SEED);
const SETTINGS = { timeout: WAIT_TIMEOUT_MS };

function getTenant(number: number, zone = "az1"): ChangedTenant {
  return { ...describeTenant(number, { name: zone, n: ZONES.indexOf(zone) + 1 }), number, zone };
}

function readDomains(sandbox: Sandbox, domains: DomainSelector): Promise<DeploymentState> {
  return readDeployment({ endpoints: getEndpoints(sandbox), ...SETTINGS }, { domains });
}

/** Lists the UUIDs of all rows, by table. */
function listRows({ rows }: DeploymentState) {
  const databases = [
    ["icNb", rows.icNb] as const,
    ["icSb", rows.icSb] as const,
    ...rows.zones.flatMap(({ nb, sb }) => [["nb", nb] as const, ["sb", sb] as const]),
  ];
  return databases.flatMap(([database, source]) =>
    Object.keys(SCHEMAS[database].tables).flatMap((table) =>
      [...getTable(source, table)].map(({ _uuid }) => `${database} ${table} ${_uuid}`),
    ),
  );
}

/** Waits until the controllers and ovn-northd have no work left, and returns that state. */
async function readSettledDeployment(sandbox: Sandbox): Promise<DeploymentState> {
  const read = async () => new DeploymentState(await dumpDeployment(getEndpoints(sandbox), SETTINGS));
  const progress = DOCTOR_CHECKS.filter(({ awaits }) => awaits !== undefined);
  await waitUntil(async () => {
    const before = listRows(await read()).sort();
    for (const zone of ZONES) await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], zone);
    const after = await read();
    const isPending = runChecks(after, progress).findings.some(({ code }) => /IC020[69]|IC07/.test(code));
    return !isPending && listRows(after).sort().join() === before.join();
  }, "the deployment is stable");
  return read();
}

/** Returns the verdict of each path that starts in one of `routers`. */
function listPaths(deployment: DeploymentState, routers: ReadonlySet<string>): string[] {
  return analyzeReachability(deployment)
    .groups.flatMap(({ sources, destinations, verdict, causes }) =>
      sources
        .filter(({ zone, router }) => routers.has(`${zone}/${router}`))
        .flatMap((from) =>
          destinations.map((to) => JSON.stringify([from, to, verdict, causes.map(({ text }) => text)])),
        ),
    )
    .sort();
}

/** Returns the findings about the rows in `rows`. Findings about several tenants are split by row. */
function listFindings(deployment: DeploymentState, rows: ReadonlySet<string>): string[] {
  const checks = DOCTOR_CHECKS.filter(({ needsAllDomains }) => needsAllDomains !== true);
  const findings = runChecks(deployment, checks, { verbose: true }).findings.flatMap((finding) =>
    finding.rows
      .filter(({ database, table, uuid }) => rows.has(`${database} ${table} ${uuid}`))
      .map(({ name }) => `${finding.code} ${finding.severity} ${finding.zone} ${name}`),
  );
  return [...new Set(findings)].sort();
}

/** Plans an operation, and returns everything that the operator would see. Without `domains`, it plans on all rows. */
async function plan(
  sandbox: Sandbox,
  domains: DomainSelector | undefined,
  operation: (session: ChangeSession) => Promise<ChangeResult>,
) {
  const session = await ChangeSession.open(getEndpoints(sandbox), { ...SETTINGS, domains });
  if (domains === undefined) session.live.setNeed(EVERYTHING);
  try {
    const result = await operation(session).catch((error: unknown) => {
      if (error instanceof ChangeError) return error.result as ChangeResult;
      throw error;
    });
    // The digest covers the rows and the paths.
    const { digest, impact, errors, warnings } = result.plan;
    return { digest, impact, errors, warnings, isScoped: session.deployment().scope !== null };
  } finally {
    await session.close();
  }
}

describe.sequential(`random changes with seed ${SEED}`, () => {
  const applied = new Set<string>();
  // Every kind of change is used before any is repeated.
  const kinds = Object.entries(TENANT_CHANGES)
    .map((entry) => ({ entry, order: random() }))
    .sort((left, right) => left.order - right.order);
  const numbers = Array.from({ length: TENANTS }, (_, i) => i + 1);

  test.each(Array.from({ length: ROUNDS }, (_, i) => i))(
    "round %i: each tenant's domain has the same paths, findings, traces, routes and plans as the deployment",
    async (round) => {
      const sandbox = await getTenants();
      if (round === 0) {
        await sandbox.run("ovn-nbctl", joinCtlCommands(...PUBLIC_NETWORK_COMMANDS), "az1");
        const databases = new DatabaseClients(getSandboxRemotes(sandbox));
        // With 200 more tenants, az1 is read with monitor conditions. The other zones are read in full.
        await databases
          .transact("az1.nb", buildUnattachedTenants({ tenants: 200, vms: 2 }))
          .finally(() => databases.close());
      }
      const changed = new Set<number>();
      for (let i = 0; i < CHANGES_PER_ROUND; i++) {
        const [kind, change] = kinds[(round * CHANGES_PER_ROUND + i) % kinds.length]?.entry ?? [];
        const number = pickRandom(
          random,
          numbers.filter((candidate) => !applied.has(`${kind} ${candidate}`)),
        );
        const other = pickRandom(
          random,
          numbers.filter((candidate) => candidate !== number),
        );
        applied.add(`${kind} ${number}`);
        changed.add(number);
        await sandbox.run(
          "ovn-nbctl",
          joinCtlCommands(...(change?.(getTenant(number), getTenant(other)) ?? [])),
          "az1",
        );
      }
      const whole = await readSettledDeployment(sandbox);
      const context = [...applied].join(", ");
      const interconnection = await readDomains(sandbox, { isInterconnection: true });
      expect(listRows(interconnection).sort(), context).toEqual(
        listRows(selectInterconnection(whole)).sort(),
      );
      expect(interconnection.dumps.omittedDatapaths).toEqual(
        selectInterconnection(whole).dumps.omittedDatapaths,
      );
      expect(listRows(interconnection).length).toBeLessThan(listRows(whole).length);
      const [part, all] = [interconnection, whole].map((state) =>
        describeDiagnosis(state).findings.toSorted(),
      );
      expect(part, context).toEqual(all);
      for (const number of changed) {
        const { transitSwitch, router, vms } = getTenant(number);
        const selector = pickRandom(random, [{ switches: [transitSwitch] }, { routers: [router] }]);
        const scoped = await readDomains(sandbox, selector);
        const rows = new Set(listRows(scoped));
        const message = `tenant ${number} after ${context}`;
        expect([...rows].sort(), message).toEqual(listRows(selectDomains(whole, selector)).sort());
        expect(rows.size).toBeLessThan(listRows(whole).length);
        const routers = new Set(ZONES.map((zone) => `${zone}/${router}`));
        expect(listPaths(scoped, routers), message).toEqual(listPaths(whole, routers));
        expect(listFindings(scoped, rows), message).toEqual(listFindings(whole, rows));
        const query = { source: getTenant(number, "az2").vms[0]?.name ?? "", target: vms[0]?.name ?? "" };
        expect(traceFamily(scoped, query), message).toEqual(traceFamily(whole, query));
        const route = { text: "10.2.0.0/24", from: null, to: { zone: "az3", router } };
        expect(explainRoute(scoped, route), message).toEqual(explainRoute(whole, route));
      }

      const { router, transitSwitch } = getTenant(pickRandom(random, [...changed]));
      const transit = getTenant(pickRandom(random, numbers)).transitSwitch;
      const options = { dryRun: true };
      for (const [name, operation] of [
        [
          transit,
          (session: ChangeSession) => attachRouter(session, { zone: "az1", router, transit }, options),
        ],
        [
          transitSwitch,
          (session: ChangeSession) =>
            detachRouter(session, { zone: "az2", router, transit: transitSwitch }, options),
        ],
      ] as const) {
        const scoped = await plan(sandbox, { switches: [name], routers: [router] }, operation);
        expect(scoped, `${router} and ${name} after ${context}`).toEqual({
          ...(await plan(sandbox, undefined, operation)),
          isScoped: true,
        });
      }
    },
  );
});
