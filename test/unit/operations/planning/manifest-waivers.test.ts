// Tests `allow` in manifests. The tenants red, blue and green each have a private switch and a router in both zones.
import { expect, onTestFinished, test, vi } from "vitest";
import { parse } from "yaml";
import { formatHint } from "#core/util/format-hint";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { ApplyManifestOptions } from "#operations/manifest/apply-manifest";
import type { Manifest } from "#operations/manifest/index";
import { applyManifest, exportManifest } from "#operations/manifest/index";
import type { AttachmentManifest } from "#operations/manifest/manifest";
import type { EditPlan } from "#operations/pipeline/index";
import { ChangeError } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import type { PlannedDeployment } from "#test/harness/deployment/planned-deployment";
import { useRuleDeployments } from "#test/harness/deployment/planned-deployment";
import { addNetwork } from "#test/unit/analysis/doctor/tenant-fixture";
import { addChassis } from "#test/unit/deployment/gateway-mutations";

const createDeployment = useRuleDeployments();

const NAMES = ["red", "blue", "green"];
const JOIN = "join-domains:ts-blue/ts-red";
/** No process of the deployment is running. */
const STOPPED = "IC0215:az1";

const addRouters: FixtureMutation = (fixture) => {
  for (const [i, name] of NAMES.entries())
    for (const n of [1, 2] as const) {
      const port = {
        name: `${name}-ls1`,
        mac: `0a:00:00:00:0${i}:0${n}`,
        networks: [`10.${i + 1}.${n}.1/24`],
      };
      fixture
        .add(`az${n}.nb`, "Logical_Router_Port", port)
        .add(`az${n}.nb`, "Logical_Router", { _uuid: `${name}${n}`, name, ports: [port.name] });
      addNetwork(fixture, n, name, i + 2);
    }
};

/** Builds a tenant's manifest. `ports` replaces or adds ports of its router in az1. */
function tenant(name: string, ports: Record<string, AttachmentManifest | null> = {}): Manifest {
  const own = { [`ts-${name}`]: null };
  return {
    version: 1,
    name,
    transit_switches: { [`ts-${name}`]: null },
    zones: {
      az1: { routers: { [name]: { transit_switches: { ...own, ...ports } } } },
      az2: { routers: { [name]: { transit_switches: own } } },
    },
  };
}

const getDay = (days: number) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
const allow = (manifest: Manifest, identity: string, until = getDay(7)): Manifest => ({
  ...manifest,
  allow: [{ identity, reason: "ticket 7", until }],
});
/** A harmless change. */
const edit = (name: string) => tenant(name, { [`ts-${name}`]: { options: { "ic-route-tag": name } } });
const [RED, BLUE, GREEN] = [tenant("red"), tenant("blue"), tenant("green")];
/** Also attaches blue's router to red's switch. */
const JOINING_RED: Manifest = {
  ...RED,
  zones: {
    ...RED.zones,
    az1: { routers: { ...RED.zones?.["az1"]?.routers, blue: { transit_switches: { "ts-red": null } } } },
  },
};
/** Changes a setting on which every tenant can depend. */
const ZONE_WIDE: Manifest = {
  version: 1,
  name: "base",
  zones: { az1: { options: { "ic-route-denylist": "192.0.2.0/24" } } },
};

let deployment: PlannedDeployment;
let initial: DeploymentState | undefined;

const apply = (manifests: readonly Manifest[], options: ApplyManifestOptions = {}) =>
  deployment.run((session, run) => applyManifest(session, manifests, { ...run, ...options }));

async function reset(): Promise<void> {
  if (initial === undefined) {
    deployment = await createDeployment(addRouters, addChassis("gw3", "registered"));
    await apply([RED, BLUE, GREEN]);
    initial = deployment.state;
  }
  deployment.state = initial;
  deployment.unreachable = [];
  deployment.configuredZones = ["az1", "az2"];
}

/** Plans a change, and returns the hints of the refusal if it joins tenants. */
async function plan(manifests: readonly Manifest[], options: ApplyManifestOptions = {}) {
  const session = await deployment.openSession();
  try {
    const result = await applyManifest(session, manifests, { dryRun: true, force: true, ...options });
    return { ...result.plan, refusal: null };
  } catch (error) {
    if (!(error instanceof ChangeError)) throw error;
    return { ...(error.result.plan as EditPlan), refusal: error.hints.map((hint) => formatHint(hint)) };
  } finally {
    await session.close();
  }
}

const listSigners = ({ waivers }: EditPlan) => waivers.map(({ manifest }) => manifest);
const listUnused = ({ warnings }: EditPlan) => warnings.filter(({ text }) => text.startsWith("waiver "));

test("the entry of a refusal waives it, and does not change the digest", async () => {
  await reset();
  const refused = await plan([JOINING_RED, BLUE, GREEN]);
  const [, names, text = ""] = /allow in (.*?): (\{.*)/.exec(refused.refusal?.join("\n") ?? "") ?? [];
  expect(names).toBe('manifest "red"');
  const entry = parse(text, { version: "1.1" });
  const waived = await plan([{ ...JOINING_RED, allow: [entry] }, BLUE, GREEN]);
  expect(waived).toMatchObject({ refusal: null, digest: refused.digest });
  expect(waived.waivers).toEqual([{ ...entry, identity: JOIN, manifest: "red" }]);
  expect(Object.keys(waived.domainJoins[0] ?? {})).toEqual(["kind", "domains", "text", "waiver"]);
  // The entry still has the suggested reason.
  expect(waived.warnings.filter(({ text }) => text.startsWith(`waiver ${JOIN}`))).toHaveLength(1);
});

test("the refusal of a third manifest's join names the manifests that could waive it", async () => {
  await reset();
  const ports = { transit_switches: { link: null } };
  const zones = { az1: { routers: { red: ports } }, az2: { routers: { blue: ports } } };
  const { refusal } = await plan([RED, BLUE, allow({ version: 1, name: "link", ...ports, zones }, JOIN)]);
  const hint = refusal?.find((line) => line.includes('"red"'));
  expect(hint).toContain('"blue"');
  expect(hint).not.toContain("{identity");
});

test.each<[string, Manifest[], string[]]>([
  ["an unchanged manifest", [JOINING_RED, allow(BLUE, JOIN), GREEN], []],
  ["only the other changed tenant", [JOINING_RED, allow(edit("blue"), JOIN), GREEN], []],
  ["an unrelated changed tenant", [JOINING_RED, BLUE, allow(edit("green"), JOIN)], []],
  ["one of two changed tenants", [allow(JOINING_RED, JOIN), edit("blue"), GREEN], []],
  ["both changed tenants", [allow(JOINING_RED, JOIN), allow(edit("blue"), JOIN), GREEN], ["red", "blue"]],
  ["its cause, next to an unrelated change", [allow(JOINING_RED, JOIN), BLUE, edit("green")], ["red"]],
  ["its cause, next to a change of a zone's options", [allow(JOINING_RED, JOIN), BLUE, ZONE_WIDE], []],
  ["its cause, after the last day", [allow(JOINING_RED, JOIN, getDay(-1)), BLUE, GREEN], []],
])("the waiver of a join in %s", async (_, manifests, signers) => {
  await reset();
  const result = await plan(manifests);
  expect(listSigners(result)).toEqual(signers);
  expect(result.refusal === null).toBe(signers.length > 0);
  expect(listUnused(result)).toHaveLength(signers.length > 0 ? 0 : 1);
});

test.each<[string, AttachmentManifest]>([
  ["an option", { options: { "ic-route-tag": "blue" } }],
  ["a gateway's priority", { gateway_chassis: { gw1: 77 } }],
  ["a MAC address", { mac: "0a:00:00:00:77:77" }],
])("a zone's waiver does not accept another manifest's change of %s", async (_, port) => {
  await reset();
  const [red, blue] = [allow(edit("red"), STOPPED), tenant("blue", { "ts-blue": port })];
  expect(listSigners(await plan([red, BLUE]))).toEqual(["red"]);
  const refused = await plan([red, blue]);
  expect(listSigners(refused)).toEqual([]);
  expect(refused.errors.find(({ waiver }) => waiver === STOPPED)?.hints?.at(-1)).toContain(
    'manifest "blue":',
  );
  expect(listSigners(await plan([red, allow(blue, STOPPED)]))).toEqual(["red", "blue"]);
});

test("an emptied manifest and a deletion can waive a refusal of their prune", async () => {
  await reset();
  const empty = allow({ version: 1, name: "red" }, STOPPED);
  expect(listSigners(await plan([empty, BLUE], { prune: true }))).toEqual(["red"]);
  expect(listSigners(await plan([allow(RED, STOPPED)], { delete: true }))).toEqual(["red"]);
  expect(listSigners(await plan([empty, allow(edit("blue"), "IC0215:az2")], { prune: true }))).toEqual([]);
});

test.each<[string, string[], boolean]>([
  ["its own", ["red"], true],
  ["another manifest's", ["blue"], false],
  ["a shared", ["red", "blue"], false],
])("a manifest waives %s assertion: %s", async (_, owners, isWaived) => {
  await reset();
  const assertions = [{ from: "az1/red", to: "az2/red", expect: "reachable" }] as const;
  const assert = (manifest: Manifest): Manifest =>
    owners.includes(manifest.name ?? "")
      ? { ...manifest, transit_switches: { ...manifest.transit_switches, "ts-red": { assertions } } }
      : manifest;
  await apply([RED, BLUE].map(assert));
  const red = assert(tenant("red", { "ts-red": { options: { "ic-route-filter-learn": "192.0.2.0/24" } } }));
  const error = (await plan([red, assert(BLUE)])).errors.find(({ code }) => code === "IC0651");
  expect(String(error?.hints?.at(-1)).includes("{identity")).toBe(isWaived);
  expect(error?.hints?.at(-1)).toContain(`manifest "${owners.at(-1)}"`);
  const both = [red, assert(BLUE)].map((manifest) => allow(manifest, error?.waiver ?? ""));
  expect(listSigners(await plan(both))).toEqual(isWaived ? ["red"] : []);
});

test("the waiver of a manifest's assertion does not accept another's that has the same cause", async () => {
  await reset();
  const assert = (manifest: Manifest, port: number): Manifest => {
    const assertions = [
      { from: "az1/red", to: "az2/red", expect: "reachable", protocol: "tcp", port },
    ] as const;
    return { ...manifest, transit_switches: { ...manifest.transit_switches, "ts-red": { assertions } } };
  };
  await apply([assert(RED, 22), assert(BLUE, 80)]);
  const red = assert(
    tenant("red", { "ts-red": { options: { "ic-route-filter-learn": "192.0.2.0/24" } } }),
    22,
  );
  const listViolations = ({ errors }: EditPlan) => errors.filter(({ code }) => code === "IC0651");
  const entries = listViolations(await plan([red])).flatMap(
    ({ waiver = "" }) => allow(red, waiver).allow ?? [],
  );
  expect(listViolations(await plan([{ ...red, allow: entries }]))).toHaveLength(1);
});

test("a finding about a router is waived by its manifest, and not by another one of its zone", async () => {
  await reset();
  const red = tenant("red", { "ts-red": { options: { "ic-route-filter-learn": "10.9.0.0/33" } } });
  const { waiver = "" } = (await plan([red])).errors.find(({ code }) => code === "IC0501") ?? {};
  expect(listSigners(await plan([allow(red, waiver), edit("blue")]))).toEqual(["red"]);
  expect(listSigners(await plan([red, allow(edit("blue"), waiver)]))).toEqual([]);
});

test("replace-manifest waives only the replacement of the manifest that lists it", async () => {
  await reset();
  const copy = { version: 1, name: "red", transit_switches: { other: null } } as const;
  const identity = "replace-manifest=red";
  const listFor = async (...manifests: Manifest[]) => listSigners(await plan(manifests, { prune: true }));
  expect(await listFor(allow(copy, identity), edit("blue"))).toEqual(["red"]);
  expect(await listFor(copy, allow(edit("blue"), identity))).toEqual([]);
});

test.each<[string, Partial<PlannedDeployment>, AttachmentManifest]>([
  ["a zone that cannot be read", { unreachable: ["az2.nb", "az2.sb"] }, { networks: ["169.254.100.77/24"] }],
  ["a peer that must follow a move", { configuredZones: ["az1"] }, { gateway_chassis: { gw3: 1 } }],
])("unreachable-zone in a manifest has the effect of --allow for %s", async (_, access, port) => {
  await reset();
  await apply([tenant("red", { "ts-red": { gateway_chassis: { gw1: 1 } } })]);
  Object.assign(deployment, access);
  const [red, identity, zones] = [tenant("red", { "ts-red": port }), "unreachable-zone=az2", ["az1"]];
  const declared = await plan([allow(red, identity)], { zones });
  const given = await plan([red], { zones, allow: [identity] });
  expect([declared, given].map(listSigners)).toEqual([["red"], [null]]);
  expect(declared.warnings.map(({ waiver }) => waiver)).toContain(identity);
  expect([declared.errors, declared.warnings]).toEqual([given.errors, given.warnings]);
});

test("a stale waiver is only a warning, and export writes none", async () => {
  await reset();
  const { digest } = await plan([RED, BLUE]);
  const { result, plan: stale } = await apply([allow(RED, JOIN), allow(BLUE, "cron-zone=gone", getDay(-1))]);
  expect(result).toMatchObject({ status: "unchanged", drift: [], plan: { digest, waivers: [], errors: [] } });
  expect(listUnused(stale)).toHaveLength(2);
  expect(exportManifest(deployment.state)).not.toHaveProperty("allow");
});

test.each([
  ["IC0215", "2027-03-01", "identity"],
  ["IC9999:az1", "2027-03-01", "identity"],
  ["join-domains", "2027-03-01", "identity"],
  ["cron-zone=", "2027-03-01", "identity"],
  [STOPPED, "2027-02-29", "until"],
  [STOPPED, "2027-13-01", "until"],
  [STOPPED, "2027-04-01", "until"],
  [STOPPED, "2027-03-31", null],
  [STOPPED, "2027-03-01", null],
])("at the end of 1 March, the waiver %s until %s has an error in %s", async (identity, until, key) => {
  await reset();
  vi.useFakeTimers({ toFake: ["Date"], now: new Date("2027-03-01T23:59:59Z") });
  onTestFinished(() => void vi.useRealTimers());
  const planned = plan([allow(edit("red"), identity, until)], { locate: (...path) => path.join(".") });
  if (key === null) expect(listSigners(await planned)).toEqual(["red"]);
  else
    await expect(planned).rejects.toMatchObject({
      code: "invalid-argument",
      message: expect.stringContaining(`red.allow.0.${key}: `),
    });
});

test("the waiver of closed paths accepts only the edits of its own router or zone", async () => {
  await reset();
  const mistype = (name: string) =>
    tenant(name, { [`ts-${name}`]: { options: { "ic-route-filter-learn": "10.250.0.0/24" } } });
  const deny: Manifest = {
    ...ZONE_WIDE,
    zones: { az1: { options: { "ic-route-denylist": "10.1.2.0/24" } } },
  };
  const listRefused = async (...manifests: Manifest[]) =>
    (await plan(manifests)).errors.flatMap(({ waiver = "" }) =>
      waiver.startsWith("closed-paths=") ? waiver : [],
    );
  const red = allow(mistype("red"), "closed-paths=az1/red");
  expect(await listRefused(mistype("red"), BLUE, GREEN)).toEqual(["closed-paths=az1/red"]);
  expect(await listRefused(red, mistype("blue"), GREEN)).toEqual(["closed-paths=az1/blue"]);
  expect(await listRefused(RED, BLUE, GREEN, deny)).toEqual(["closed-paths=az1"]);
  expect(await listRefused(RED, BLUE, GREEN, allow(deny, "closed-paths=az1"))).toEqual([]);
});
