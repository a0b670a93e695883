/** Divides the test files between `npm test` (the fast tier) and `scripts/test/run.sh remainder`. */
import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";

const ROOT = join(import.meta.dirname, "..");
const TEST_DIRECTORIES = ["packages/ovsdb-client-ts/test", "test"];

/**
 * The directories and files of the fast tier. Each kind of test on real servers is represented by the files
 * that cover the most for their time. test/README.md, "Tiers", gives the time budget. These tests must need
 * neither root nor a program that `scripts/setup.sh` cannot unpack.
 */
const FAST_TIER = [
  "packages/ovsdb-client-ts/test",
  "test/unit",
  "test/oracle/core/sync/mixed-zones.test.ts",
  "test/integration/core/connection/interconnect-client.test.ts",
  "test/integration/core/connection/lock-probes.test.ts",
  "test/integration/core/controller",
  "test/integration/core/sync/commit.test.ts",
  "test/integration/core/sync/gateways.test.ts",
  "test/integration/core/sync/two-zones.test.ts",
  "test/integration/deployment/newer-columns.test.ts",
  "test/integration/operations",
  "test/integration/ping/ping-gateways.test.ts",
  "test/integration/sandbox/sandbox.test.ts",
];

/** The files in the directories above that are too slow for the fast tier. */
const TOO_SLOW = [
  "packages/ovsdb-client-ts/test/client/invalid-replies.test.ts",
  "packages/ovsdb-client-ts/test/client/process-exit.test.ts",
  "packages/ovsdb-client-ts/test/conformance/conformance.test.ts",
  "packages/ovsdb-client-ts/test/conformance/connection-loss.test.ts",
  "packages/ovsdb-client-ts/test/conformance/fuzz.test.ts",
  "packages/ovsdb-client-ts/test/file/read-database-file.test.ts",
  "packages/ovsdb-client-ts/test/jsonrpc/framer.test.ts",
  "packages/ovsdb-client-ts/test/readme/readme.test.ts",
  "packages/ovsdb-client-ts/test/relays/relay-manager.test.ts",
  "packages/ovsdb-client-ts/test/replica/large-updates.test.ts",
  "packages/ovsdb-client-ts/test/replica/row-index.test.ts",
  "packages/ovsdb-client-ts/test/session/attempts.test.ts",
  "packages/ovsdb-client-ts/test/session/server-check.test.ts",
  "packages/ovsdb-client-ts/test/session/session.test.ts",
  "packages/ovsdb-client-ts/test/testing/servers.test.ts",
  "packages/ovsdb-client-ts/test/transport/key-pair.test.ts",
  "test/integration/operations/planning/attach-switch.test.ts",
  "test/integration/operations/planning/attach-transit-router.test.ts",
  "test/integration/operations/planning/change-scope.test.ts",
  "test/integration/operations/planning/concurrent-writes.test.ts",
  "test/integration/operations/planning/denied-reservations.test.ts",
  "test/integration/operations/planning/drain.test.ts",
  "test/integration/operations/planning/drift.test.ts",
  "test/integration/operations/planning/export-manifests.test.ts",
  "test/integration/operations/planning/gateway-order.test.ts",
  "test/integration/operations/planning/hub-export.test.ts",
  "test/integration/operations/planning/ipam.test.ts",
  "test/integration/operations/planning/leftover-ports.test.ts",
  "test/integration/operations/planning/manifest-rename.test.ts",
  "test/integration/operations/planning/manifest-waivers.test.ts",
  "test/integration/operations/planning/manifest.test.ts",
  "test/integration/operations/planning/offboarding.test.ts",
  "test/integration/operations/planning/offline-plans.test.ts",
  "test/integration/operations/planning/plan-summary.test.ts",
  "test/integration/operations/planning/port-defaults.test.ts",
  "test/integration/operations/planning/rbac.test.ts",
  "test/integration/operations/planning/recorded-faults.test.ts",
  "test/integration/operations/planning/recreated-switch.test.ts",
  "test/integration/operations/planning/renumbering.test.ts",
  "test/integration/operations/planning/repair.test.ts",
  "test/integration/operations/planning/requested-key.test.ts",
  "test/integration/operations/planning/restore.test.ts",
  "test/integration/operations/planning/returning-gateways.test.ts",
  "test/integration/operations/planning/revert.test.ts",
  "test/integration/operations/planning/route-conditions.test.ts",
  "test/integration/operations/planning/wait-for-routes.test.ts",
  "test/integration/operations/planning/zone-lifecycle.test.ts",
  "test/unit/analysis/absent-databases.test.ts",
  "test/unit/analysis/assertions/asserted-networks.test.ts",
  "test/unit/analysis/assertions/assertions.test.ts",
  "test/unit/analysis/assertions/isolation.test.ts",
  "test/unit/analysis/compatibility/compatibility.test.ts",
  "test/unit/analysis/doctor/causes.test.ts",
  "test/unit/analysis/doctor/checks.test.ts",
  "test/unit/analysis/doctor/confirm-findings.test.ts",
  "test/unit/analysis/doctor/crossed-keys.test.ts",
  "test/unit/analysis/doctor/health-evidence.test.ts",
  "test/unit/analysis/doctor/path-lost.test.ts",
  "test/unit/analysis/doctor/platforms.test.ts",
  "test/unit/analysis/doctor/tunnel-faults.test.ts",
  "test/unit/analysis/doctor/tunnel-records.test.ts",
  "test/unit/analysis/explain/unregistered-ports.test.ts",
  "test/unit/analysis/fixes/tenant-isolation.test.ts",
  "test/unit/analysis/loss-agreement.test.ts",
  "test/unit/analysis/monitoring/every-check.test.ts",
  "test/unit/analysis/monitoring/ic-outage.test.ts",
  "test/unit/analysis/monitoring/incident-reasons.test.ts",
  "test/unit/analysis/monitoring/incremental-health.test.ts",
  "test/unit/analysis/monitoring/loss-lifetime.test.ts",
  "test/unit/analysis/monitoring/lost-paths.test.ts",
  "test/unit/analysis/monitoring/offboarding.test.ts",
  "test/unit/analysis/monitoring/path-memory.test.ts",
  "test/unit/analysis/monitoring/provider-switch.test.ts",
  "test/unit/analysis/monitoring/restart.test.ts",
  "test/unit/analysis/monitoring/working-paths.test.ts",
  "test/unit/analysis/provider-scaling.test.ts",
  "test/unit/analysis/reachability/changed-domains.test.ts",
  "test/unit/analysis/reachability/configured-routes.test.ts",
  "test/unit/analysis/reachability/edges.test.ts",
  "test/unit/analysis/reachability/every-pair.test.ts",
  "test/unit/analysis/reachability/gateway-moves.test.ts",
  "test/unit/analysis/reachability/hub-scaling.test.ts",
  "test/unit/analysis/reachability/local-paths.test.ts",
  "test/unit/analysis/reachability/meshes.test.ts",
  "test/unit/analysis/reachability/stopped-pairs.test.ts",
  "test/unit/analysis/reachability/traffic-classes.test.ts",
  "test/unit/analysis/repeated-rows.test.ts",
  "test/unit/analysis/status/hub-tenants.test.ts",
  "test/unit/analysis/status/lost-ports.test.ts",
  "test/unit/analysis/status/tenant-properties.test.ts",
  "test/unit/analysis/trace/newer-schema.test.ts",
  "test/unit/commands/icctl/subcommands/apply-yaml-documents.test.ts",
  "test/unit/core/sync/reconcilers/routes/tag-index.test.ts",
  "test/unit/core/sync/reconcilers/watch-completeness.test.ts",
  "test/unit/core/sync/reset-sequences.test.ts",
  "test/unit/core/sync/scheduler/liveness.test.ts",
  "test/unit/core/sync/scheduler/write-conflicts.test.ts",
  "test/unit/deployment/scope/interconnection.test.ts",
  "test/unit/deployment/scope/scope-tracker.test.ts",
  "test/unit/deployment/scope/select-domains.test.ts",
  "test/unit/operations/pipeline/plan/joins.test.ts",
  "test/unit/operations/pipeline/plan/plan-parts.test.ts",
  "test/unit/operations/pipeline/plan/refusals.test.ts",
  "test/unit/operations/pipeline/plan/router-traffic.test.ts",
  "test/unit/operations/pipeline/plan/waivers.test.ts",
  "test/unit/operations/pipeline/verify/observe-outcome.test.ts",
  "test/unit/operations/zone/idle-zones.test.ts",
  "test/unit/scripts/count-tests.test.ts",
];

/**
 * The files that run in both tiers: on the stable OVN releases in the fast tier, and on the others in the
 * remainder. Each test in these files must take its release from `selectReleases`.
 */
const SPLIT_BY_RELEASE = [
  "test/oracle/commands/ctl/differential.test.ts",
  "test/oracle/analysis/trace/packet-oracle.test.ts",
];

/** Checks whether a test file runs in both tiers. `file` is absolute or relative to the repository's root. */
export function isSplitByRelease(file: string): boolean {
  return SPLIT_BY_RELEASE.some((path) => join(ROOT, path) === resolve(ROOT, file));
}

/**
 * Lists the test files that a tier does not run, relative to the repository's root.
 *
 * @param tier "fast", "remainder" or "all"
 * @throws RangeError if the tier is unknown, or if an entry of the fast tier does not exist
 */
export function listFilesOutsideTier(tier: string): string[] {
  if (tier === "all") return [];
  if (tier !== "fast" && tier !== "remainder")
    throw new RangeError(`unknown test tier "${tier}": expected fast, remainder or all`);
  const missing = [...FAST_TIER, ...TOO_SLOW, ...SPLIT_BY_RELEASE].find(
    (path) => !existsSync(join(ROOT, path)),
  );
  if (missing !== undefined) throw new RangeError(`test/tiers.ts lists ${missing}, which does not exist`);
  const isFast = (file: string) =>
    !TOO_SLOW.includes(file) && FAST_TIER.some((path) => file === path || file.startsWith(`${path}/`));
  return TEST_DIRECTORIES.flatMap(listTestFiles).filter(
    (file) => !isSplitByRelease(file) && isFast(file) !== (tier === "fast"),
  );
}

function listTestFiles(directory: string): string[] {
  return readdirSync(join(ROOT, directory), { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".test.ts"))
    .map((file) => join(directory, file));
}
