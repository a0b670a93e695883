/** The rows of the `width` benchmark, grouped by the state of the deployment that they need. */
import { copyFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { joinCtlCommands } from "#sandbox/command-line";
import { findInstallation } from "#sandbox/installation";
import { describeTenant } from "#sandbox/layouts/tenants";
import { waitForFlows } from "../tenants/deployment.ts";
import type { Case } from "./cases.ts";
import {
  defineCommand,
  defineLibraryCall,
  defineMonitor,
  defineVariants,
  READ_CASE,
  STAGE_SNAPSHOT,
} from "./cases.ts";
import type { LayoutSize } from "./layout.ts";
import { bindPorts, populateMixedTenants } from "./layout.ts";
import { writeManifests } from "./manifests.ts";
import type { Target } from "./target.ts";

/** The exit status for findings, differences and unapplied changes. */
const REPORTED = 2;

/** A state of the deployment. Each stage starts from the previous one. */
export interface Stage {
  readonly name: string;
  enter(target: Target, size: LayoutSize): Promise<void>;
  readonly cases: readonly Case[];
}

/** The subcommands that have no row, with the reason. */
export const UNTIMED: Readonly<Record<string, string>> = {
  watch: "never ends",
  "gateway ping": "needs root and real packets; see the `gateway-ping` benchmark",
  sandbox: "starts its own deployment",
};

/** Waits until the controllers and ovn-northd have processed all changes. */
async function settle(target: Target): Promise<void> {
  // A change passes through the controller of its own zone, and then through those of the others.
  for (let round = 0; round < 2; round++) {
    await target.prepare("wait --all --timeout 0");
    waitForFlows(target.sandbox);
  }
}

/** Defines a call whose first argument is the current state. */
const defineAnalysis = (name: string, args = "") =>
  defineLibraryCall(name, `ic.${name}(await session.read(), ${args})`);
/** Defines the dry run of an operation. */
const defineOperation = (name: string, args: string) =>
  defineLibraryCall(name, `ic.${name}(session, ${args}, dryRun)`);

/** Defines an export to a directory, which must not have manifests yet. */
const defineDirectoryExport = (line: string) =>
  defineCommand(line, 0, async ({ sandbox }) =>
    rmSync(join(sandbox.dir, "exported"), { recursive: true, force: true }),
  );

const EXPORT_DIRECTORY = "export --out-dir exported";
const SAVE_PLAN = "gateway drain az1-gw1 --dry-run --out plan.json --overwrite";
const MUTE = "doctor mute IC0412";

const healthy: Stage = {
  name: "healthy",
  async enter(target, size) {
    await populateMixedTenants(target.sandbox, size);
    await target.prepare("ipam next ts-t2 --owner spare");
    await settle(target);
    await writeManifests(target, size);
    await target.prepare("snapshot save healthy.snap");
    const schema = findInstallation().schemas.get("ovn-ic-sb.ovsschema") ?? "";
    copyFileSync(schema, join(target.sandbox.dir, "stock.ovsschema"));
  },
  cases: [
    READ_CASE,
    ...defineVariants("status"),
    ...["ts-t1", "hub"].map((name) => defineCommand(`status --switch ${name}`)),
    defineCommand(`status --switch ts-t1 --from ${STAGE_SNAPSHOT}`),
    ...defineVariants("topology"),
    ...["--zone az3", "--switch ts-t1", "--router az1/vpc-t4"].map((options) =>
      defineCommand(`topology ${options}`),
    ),
    ...["svg", "html"].map((format) => defineCommand(`topology --format ${format}`)),
    ...defineVariants("route list"),
    defineCommand("route list -v"),
    ...defineVariants("route explain 10.2.0.0/24"),
    defineCommand("route explain 10.2.0.0/24 --to az1/vpc-t1"),
    defineCommand("route explain 10.2.0.11"),
    defineCommand("route explain 10.99.0.11"),
    defineMonitor([
      "/metrics",
      "/",
      "/api/v1/topology",
      "/api/v1/vms?name=t1-az1-vm1",
      "/api/v1/incidents",
      "status --from URL",
      "status --history --from URL",
      "status --history --from URL --json",
      "doctor --from URL",
    ]),
    ...defineVariants("export"),
    defineCommand("export --switch ts-t1"),
    ...[EXPORT_DIRECTORY, `${EXPORT_DIRECTORY} --from ${STAGE_SNAPSHOT}`].map(defineDirectoryExport),
    defineCommand("snapshot save saved.snap --overwrite"),
    ...defineVariants("snapshot show healthy.snap"),
    defineCommand("snapshot show healthy.snap --table Route"),
    ...defineVariants("doctor"),
    ...defineVariants("reachability"),
    ...defineVariants("reachability --by-tenant"),
    ...defineVariants("trace t1-az1-vm1 t1-az2-vm1"),
    defineCommand("trace clients-t4-az1-vm 10.99.0.11 --tcp 443"),
    defineCommand("gather bundle.snap --overwrite"),
    ...defineVariants("attach az1/vpc-new ts-t1 --dry-run", REPORTED),
    defineCommand("attach az1/vpc-new hub --learn 10.99.0.0/24 --dry-run", REPORTED),
    ...defineVariants("detach az1/vpc-t1 ts-t1 --dry-run", REPORTED),
    ...defineVariants("apply all.yaml --adopt --dry-run", REPORTED),
    defineCommand("apply tenants/hub.json --adopt --dry-run", REPORTED),
    ...defineVariants("az list"),
    ...defineVariants("az drain az3 --dry-run", REPORTED),
    ...defineVariants("az safe-to-remove az3", REPORTED),
    ...defineVariants("az rename az3 paris --dry-run", REPORTED),
    ...defineVariants("gateway list"),
    ...defineVariants("gateway drain az1-gw1 --dry-run", REPORTED),
    defineCommand("gateway drain az1-gw1 --dry-run --plan plan.json", REPORTED, (target) =>
      target.prepare(SAVE_PLAN, REPORTED),
    ),
    ...defineVariants("ipam list"),
    defineCommand("ipam list hub"),
    ...defineVariants("ipam next hub --dry-run", REPORTED),
    ...defineVariants("ipam free ts-t2 spare --dry-run", REPORTED),
    ...defineVariants("rbac status"),
    ...defineVariants(
      "rbac enable --ic-nb-listen pssl:6655:127.0.0.1 --ic-sb-listen pssl:6656:127.0.0.1 --schema-dir . --dry-run",
      REPORTED,
    ),
    ...defineVariants("rbac disable --dry-run"),
    defineCommand("rbac schema stock.ovsschema"),
    defineCommand("nbctl show"),
    defineCommand("sbctl show"),
    ...defineVariants("sync --zone az1 --dry-run"),
    ...defineVariants("wait --all"),
    defineCommand("wait --route 10.2.0.0/24@az1/vpc-t1"),
    ...[
      "computeStatus",
      "diagnoseDeployment",
      "listGateways",
      "listRoutes",
      "listRoutingDomains",
      "analyzeReachability",
      "exportManifest",
      "exportManifests",
    ].map((name) => defineAnalysis(name)),
    defineAnalysis("explainRoute", '{ text: "10.2.0.0/24", from: null, to: null }'),
    defineAnalysis("traceTraffic", '{ source: "t1-az1-vm1", target: "t1-az2-vm1" }'),
    defineLibraryCall("readSnapshot", 'load("healthy.snap")'),
    defineLibraryCall("listAllocations", 'ic.listAllocations(session, "hub")'),
    defineLibraryCall("readRbacStatus", "ic.readRbacStatus(session)"),
    defineLibraryCall(
      "applyManifest",
      'ic.applyManifest(session, readJson("all.json"), { ...dryRun, adopt: true })',
    ),
    defineOperation("attachRouter", '{ zone: "az1", router: "vpc-new", transit: "ts-t1" }'),
    defineOperation("detachRouter", '{ zone: "az1", router: "vpc-t1", transit: "ts-t1" }'),
    defineOperation("reserveAddresses", '{ transitSwitch: "hub" }'),
    defineOperation("releaseAddresses", '{ transitSwitch: "ts-t2", addressOrOwner: "spare" }'),
    defineOperation("drainGateway", '"az1-gw1"'),
    defineOperation("drainZone", '"az3"'),
    defineOperation("renameZone", '"az3", "paris"'),
  ],
};

const managed: Stage = {
  name: "managed",
  async enter(target) {
    await target.prepare("apply tenants --adopt --yes --timeout 0");
    await settle(target);
  },
  cases: [
    defineDirectoryExport(EXPORT_DIRECTORY),
    ...defineVariants("apply tenants --prune --dry-run"),
    ...["renumbered", "renamed"].map((name) => defineCommand(`apply ${name} --prune --dry-run`, REPORTED)),
    defineCommand("apply tenants/ts-t1.json --prune --dry-run"),
    defineCommand("apply tenants/ts-t1.json --delete --dry-run", REPORTED),
    defineCommand("apply renumber-ts-t1.json --dry-run", REPORTED),
    defineCommand("apply renumber-hub.json --dry-run", REPORTED),
  ],
};

const faulty: Stage = {
  name: "faulty",
  /** Gives a tenth of the tenants a disabled port, and another tenth a filter that their manifests do not list. */
  async enter(target, { tenants }) {
    const getPort = (tenant: number) => describeTenant(tenant, { name: "az2", n: 2 }).routerPort;
    const faults = Array.from({ length: Math.floor(tenants / 10) }, (_, i) => [
      `set Logical_Router_Port ${getPort(i * 10 + 2)} enabled=false`,
      `set Logical_Router_Port ${getPort(i * 10 + 8)} options:ic-route-filter-learn=10.1.0.0/24`,
      `set Logical_Router_Port ${getPort(i * 10 + 8)} mac="0a:00:00:00:02:ff"`,
    ]);
    await target.sandbox.run("ovn-nbctl", joinCtlCommands(...faults.flat()), "az2");
    await settle(target);
  },
  cases: [
    defineCommand("doctor -v", REPORTED),
    defineCommand("doctor --baseline healthy.snap", REPORTED),
    defineCommand("doctor --fix --dry-run", REPORTED),
    ...defineVariants("snapshot diff healthy.snap", REPORTED),
    defineCommand(`snapshot diff healthy.snap ${STAGE_SNAPSHOT}`, REPORTED),
    ...defineVariants("snapshot restore healthy.snap --dry-run", REPORTED),
    defineCommand("apply tenants --prune --dry-run", REPORTED),
    defineLibraryCall(
      "compareReachability",
      'ic.compareReachability(new ic.DeploymentState(await load("healthy.snap")), await session.read())',
    ),
    defineOperation("restoreSnapshot", 'ic.prepareRestore(await load("healthy.snap"))'),
    ...defineVariants(MUTE),
    defineCommand("doctor unmute IC0412", 0, (target) => target.prepare(MUTE)),
  ],
};

const drained: Stage = {
  name: "drained",
  async enter(target) {
    // Without ovn-controller, the drain would wait for the ports to move, and then roll back.
    const remotes = target.sandbox.azs.get("az1")?.sb ?? "";
    await bindPorts(remotes, (type) => (type === "chassisredirect" ? "az1-gw2" : null));
    await settle(target);
    await target.prepare("gateway drain az1-gw1 --yes --force --timeout 0");
    await target.prepare("az drain az3 --yes --force --timeout 0");
    await settle(target);
  },
  cases: [
    ...defineVariants("gateway undrain az1-gw1 --dry-run", REPORTED),
    ...defineVariants("az undrain az3 --dry-run", REPORTED),
    defineOperation("undrainGateway", '"az1-gw1"'),
    defineOperation("undrainZone", '"az3"'),
  ],
};

const stopped: Stage = {
  name: "stopped",
  async enter({ sandbox }) {
    await sandbox.processes.get("az3/ovn-ic")?.stop();
  },
  cases: [
    defineCommand("doctor", REPORTED),
    ...defineVariants("az decommission az3 --dry-run", REPORTED),
    defineOperation("decommissionZone", '"az3"'),
  ],
};

const renamed: Stage = {
  name: "renamed",
  async enter({ sandbox }) {
    await sandbox.run("ovn-ic-sbctl", ["set", "Availability_Zone", "az3", "name=former"]);
  },
  cases: [
    defineCommand("doctor", REPORTED),
    // With schemas before OVN 24.03, the command cannot verify that the former controller has stopped.
    ...defineVariants("az adopt former az3 --force --dry-run", REPORTED),
    defineLibraryCall("adoptZone", 'ic.adoptZone(session, "former", "az3", { ...dryRun, force: true })'),
  ],
};

/** The stages in the order in which they run. */
export const STAGES: readonly Stage[] = [healthy, managed, faulty, drained, stopped, renamed];
