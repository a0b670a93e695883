// Applies each unconditional command to random deployments with wrong filters, and tests that it connects no tenants.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import type { RoutePath } from "#analysis/explain/index";
import { explainRouteInTenants, listRoutePropagations } from "#analysis/explain/index";
import { listNbWrites } from "#analysis/fixes/nb-writes";
import { traceTraffic } from "#analysis/reachability/index";
import { isLearnedRoute, listStaticRoutes } from "#core/model/index";
import { selectDistinct } from "#core/util/group-by";
import type { Fix } from "#core/util/problem";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { DeploymentFixture, Row } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import type { DeploymentPlan, TenantPlan } from "#test/harness/analysis/random-tenants";
import { buildPlannedDeployment, createRandomPlan, SERVICE } from "#test/harness/analysis/random-tenants";
import { createRandom, pickRandom, SEED } from "#test/harness/random";

type Mistake = (fixture: DeploymentFixture, tenant: TenantPlan, plan: DeploymentPlan) => unknown;

/** Replaces the learning options of a tenant's port on the hub. */
const learnOnHub =
  (options: Record<string, string>): Mistake =>
  (fixture, { name, zone }) =>
    fixture.set(`az${zone}.nb`, "Logical_Router_Port", `lrp-${name}${zone}-hub`, {
      options: {
        "ic-route-filter-learn": undefined,
        "ic-route-learn-tag-rules": undefined,
        ...options,
      },
    });

const addServiceRoute =
  (prefix: string): Mistake =>
  (fixture, _, { serviceZone }) =>
    fixture.append(
      `az${serviceZone}.nb`,
      ["Logical_Router", SERVICE, "static_routes"],
      "Logical_Router_Static_Route",
      {
        ip_prefix: prefix,
        nexthop: "10.99.0.10",
      },
    );

const setInZone =
  (options: Record<string, string>): Mistake =>
  (fixture, { zone }) =>
    setZoneOptions(zone, options)(fixture);

const disablePort: Mistake = (fixture, { name, zone }) =>
  setZoneOptions(zone, { "ic-route-usable-only": "true" })(fixture).set(
    `az${zone}.nb`,
    "Logical_Router_Port",
    `lrp-${name}${zone}-hub`,
    { enabled: false },
  );

const OPEN_FILTER = learnOnHub({});

/** In several of these, one option blocks a wanted route, and is also all that separates two tenants. */
const MISTAKES: readonly (readonly Mistake[])[] = [
  [learnOnHub({ "ic-route-filter-learn": "10.98.0.0/24" })],
  [learnOnHub({ "ic-route-deny-learn": "10.0.0.0/8" })],
  [learnOnHub({ "ic-route-learn-tag-rules": "block:svc", "ic-route-filter-learn": "10.99.0.0/24" })],
  [OPEN_FILTER],
  [OPEN_FILTER, setInZone({ "ic-route-deny-learn": "10.0.0.0/8" })],
  [OPEN_FILTER, setInZone({ "ic-route-learn": "false" })],
  [setInZone({ "ic-route-denylist": "10.0.0.0/8,192.168.0.0/16" })],
  [OPEN_FILTER, disablePort],
  [addServiceRoute("10.0.0.0/8")],
  [addServiceRoute("10.2.0.0/24")],
  [
    addServiceRoute("0.0.0.0/0"),
    (fixture, _, { serviceZone }) => setZoneOptions(serviceZone, { "ic-route-adv-default": "true" })(fixture),
  ],
  [
    (fixture, { name, zone }) =>
      fixture.set(`az${zone}.nb`, "Logical_Router", `${name}${zone}`, {
        options: { "ic-route-deny-learn": "192.168.0.0/16" },
      }),
  ],
];

const listHubTenants = ({ tenants }: DeploymentPlan) => tenants.filter(({ uses }) => uses !== "private");
const getVm = ({ name, zone }: TenantPlan) => `${name}${zone}-net-vm`;

/** Lists the pairs of tenants between which a route or a request passes. Only the plan decides what a tenant is. */
function listConnections(deployment: DeploymentState, plan: DeploymentPlan): string[] {
  const tenants = listHubTenants(plan);
  return tenants.flatMap((from) => {
    const view = deployment.loadedZones.get(`az${from.zone}`)?.view;
    const [router] = view?.nb.Logical_Router.index("name").find(`${from.name}${from.zone}`) ?? [];
    const learned = view && router ? listStaticRoutes(view, router).filter(isLearnedRoute) : [];
    return tenants
      .filter((to) => to !== from)
      .flatMap((to) => {
        const { forward } = traceTraffic(deployment, { source: getVm(from), target: getVm(to) });
        const hasRoute = learned.some(({ nexthop }) => nexthop === `169.254.200.${to.id}`);
        const kinds = [hasRoute && "route", forward.verdict === "reachable" && "request"];
        return kinds.flatMap((kind) => (kind ? `${kind} from ${from.name} to ${to.name}` : []));
      });
  });
}

/** Collects the commands of `route explain`, `trace`, the web UI and `doctor`. */
function listCommands(deployment: DeploymentState, plan: DeploymentPlan): Fix[] {
  const tenants = listHubTenants(plan);
  const propagations = [...listRoutePropagations(deployment)];
  const learners = [
    null,
    ...tenants.map(({ name, zone }) => ({ zone: `az${zone}`, router: `${name}${zone}` })),
  ];
  const explained = [...new Set(propagations.map(({ advertisement }) => advertisement.prefix))].flatMap(
    (text) => learners.flatMap((to) => explainRouteInTenants(deployment, { text, from: null, to })),
  );
  const vms = [`${SERVICE}-net-vm`, ...tenants.map(getVm)];
  const obstacles = vms
    .flatMap((source, i) => vms.slice(0, i).map((target) => traceTraffic(deployment, { source, target })))
    .flatMap((found) => [...found.forward.paths, ...found.return.paths])
    .flatMap((path) => path.obstacles);
  const paths: RoutePath[] = [
    ...[...explained, ...obstacles.flatMap(({ explanation }) => explanation ?? [])].flatMap(
      (found) => found.paths,
    ),
    ...propagations.map(({ advertisement, learnResults }) => ({ ...advertisement, learnResults })),
  ];
  return [
    ...paths
      .flatMap((path) => [path, ...path.learnResults])
      .flatMap(({ zone, checks }) =>
        checks.flatMap(({ fix }) => (fix ? { ...fix, zone, argv: fix.command } : [])),
      ),
    ...obstacles.flatMap(({ fix }) => fix ?? []),
    ...runChecks(deployment, DOCTOR_CHECKS, { verbose: true }).findings.flatMap(({ fix }) => fix),
  ];
}

/** Converts the writes that set an option or enable a row. Other writes do not change which routes are exchanged. */
function listEdits({ zone, argv }: Fix): ((fixture: DeploymentFixture) => unknown)[] {
  return listNbWrites(argv).flatMap(({ verb, table, record, column, key, value }) => {
    const edit = (columns: Row) => (fixture: DeploymentFixture) =>
      fixture.set(
        zone === "az1" ? "az1.nb" : "az2.nb",
        table || "Logical_Router_Port",
        record === "." ? (zone ?? "") : record,
        columns,
      );
    if (column === "options") return edit({ options: { [key]: verb === "set" ? value : undefined } });
    return column === "enabled" || verb === "lrp-set-enabled" ? edit({ enabled: true }) : [];
  });
}

test.each(MISTAKES.map((mistakes, i) => [i, mistakes] as const))(
  "no unconditional command connects two tenants (mistake %i)",
  async (i, mistakes) => {
    const random = createRandom(SEED + i);
    const drawn = createRandomPlan(random);
    // On a hub that has neither a mark nor tags, a router without a filter is meant to reach the others.
    const isUnmarked = !mistakes.includes(OPEN_FILTER) && random() < 0.3;
    const plan: DeploymentPlan = {
      ...drawn,
      ...(isUnmarked && { isShared: false, hasTags: false }),
      tenants: drawn.tenants.map((tenant, k) =>
        k < 2 && tenant.uses === "private" ? { ...tenant, uses: "both" } : tenant,
      ),
    };
    const tenant = pickRandom(random, listHubTenants(plan));
    const build = (fix?: Fix) =>
      buildPlannedDeployment(plan, (fixture) => {
        for (const mistake of mistakes) mistake(fixture, tenant, plan);
        for (const edit of fix === undefined ? [] : listEdits(fix)) edit(fixture);
      });
    const deployment = await build();
    const before = listConnections(deployment, plan);
    const commands = listCommands(deployment, plan).filter(
      (fix) => fix.condition === undefined && listEdits(fix).length > 0,
    );
    for (const fix of selectDistinct(commands, ({ zone, argv }) => `${zone} ${argv.join(" ")}`)) {
      const added = listConnections(await build(fix), plan).filter((pair) => !before.includes(pair));
      expect(added, fix.argv.join(" ")).toEqual([]);
    }
  },
);
