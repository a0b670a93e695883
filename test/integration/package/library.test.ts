// The operations and analyses of `ovn-ic-tools/deployment`, called in this process.
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { ErrorCode } from "#core/index";
import { ProblemError } from "#core/index";
import * as library from "#operations/index";
import type { Sandbox } from "#sandbox/index";
import { waitUntil } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { listLearnedRoutes, startTestSandbox, startTwoZones } from "#test/harness/zones/zones";

function getSessionOptions({ env, azs }: Sandbox): library.SessionOptions {
  const zones = Object.fromEntries([...azs].map(([name, { nb, sb }]) => [name, { nb, sb }]));
  return { icNb: env["OVN_IC_NB_DB"] ?? "", icSb: env["OVN_IC_SB_DB"] ?? "", zones };
}

async function openTwoZones() {
  const zones = await startTwoZones();
  for (const n of [1, 2]) {
    await claimGatewayPorts(zones.sandbox, `az${n}`, `gw${n}`);
    await zones.nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
  }
  const session = await library.openSession(getSessionOptions(zones.sandbox));
  onTestFinished(() => session.close());
  await zones.settled();
  return { ...zones, session };
}

const link = { zone: "az1", router: "lr1", transit: "ts1" };

test("one session detaches a router, attaches it from a reviewed plan and analyses the result", async () => {
  const { sandbox, session, settled } = await openTwoZones();
  expect(await library.detachRouter(session, link)).toMatchObject({
    status: "applied",
    verification: { result: "verified" },
  });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);

  const spec = { ...link, addresses: ["169.254.100.9/24"] };
  const preview = await library.attachRouter(session, spec, { dryRun: true });
  expect(preview).toMatchObject({ status: "planned", verification: null });
  const applied = await library.attachRouter(session, spec, { expectedDigest: preview.plan.digest });
  expect(applied.steps.map(({ step, written }) => [step.database, written])).toEqual([
    ["icNb", true],
    ["nb", true],
  ]);
  await settled();
  expect(await listLearnedRoutes(sandbox, "az2")).toHaveLength(1);

  const deployment = await session.read();
  expect(
    library.diagnoseDeployment(deployment).findings.filter(({ severity }) => severity === "error"),
  ).toEqual([]);
  expect(library.listGateways(deployment).ports.map(({ active }) => active)).toEqual(["gw1", "gw2"]);
  expect(library.traceTraffic(deployment, { source: "10.0.1.1", target: "10.0.2.1" }).verdict).toBe(
    "reachable",
  );
  expect(
    await library.applyManifest(session, library.exportManifest(deployment), { dryRun: true }),
  ).toMatchObject({
    plan: { impact: [], errors: [] },
  });

  const reservation = await library.reserveAddresses(session, { transitSwitch: "ts1", owner: "vpc7" });
  expect(reservation.addresses).toEqual(["169.254.100.1/24"]);
  await library.releaseAddresses(session, { transitSwitch: "ts1", addressOrOwner: "vpc7" });
  expect(library.listAllocations(session, "ts1").allocations.map(({ owner }) => owner)).not.toContain("vpc7");
});

test("a session drains and undrains a zone, and reads the state of RBAC", async () => {
  const { sandbox, session } = await openTwoZones();
  expect(await library.drainZone(session, "az1")).toMatchObject({ status: "applied" });
  expect(await listLearnedRoutes(sandbox, "az2")).toEqual([]);
  expect(await library.undrainZone(session, "az1")).toMatchObject({ verification: { result: "verified" } });
  expect(await listLearnedRoutes(sandbox, "az2")).toHaveLength(1);
  expect(await library.readRbacStatus(session)).toMatchObject({ state: "disabled" });
  expect(await library.disableRbac(session)).toMatchObject({ status: "unchanged" });
});

test("a refused plan throws a ChangeError, and invalid arguments throw a ProblemError", async () => {
  const { sandbox, session } = await openTwoZones();
  const refusal = library.attachRouter(session, { ...link, mac: "01:00:00:00:00:01" });
  await expect(refusal).rejects.toBeInstanceOf(library.ChangeError);
  await expect(refusal).rejects.toMatchObject({
    code: "refused",
    message: expect.stringMatching(/^refused because of 1 error: .*01:00:00:00:00:01/),
    result: { status: "refused", steps: [{ written: false }] },
  });
  for (const [change, message] of [
    [{ router: "lr9" }, 'unknown router "lr9"'],
    [{ zone: undefined }, "exists in several zones"],
    [{ addresses: ["169.254.100.9"] }, "invalid address"],
    [{ mac: "0a" }, "invalid MAC address"],
    [{ transit: "" }, "transit switch or transit router must not be empty"],
    [{ routerPort: "" }, "router port must not be empty"],
    [{ switchPort: "" }, "switch port must not be empty"],
    [{ gateways: [{ chassis: "gw1", priority: 32768 }] }, "invalid priority 32768"],
    [{ gateways: [{ chassis: "gw1", priority: 1.5 }] }, "invalid priority 1.5"],
  ] as const) {
    const failure = library.attachRouter(session, { ...link, ...change });
    await expect(failure).rejects.toBeInstanceOf(ProblemError);
    await expect(failure).rejects.toThrow(message);
  }
  for (const timeout of [0, -1, Number.NaN, 2 ** 31]) {
    await expect(library.detachRouter(session, link, { timeout })).rejects.toThrow("invalid timeout");
    await expect(library.openSession({ ...getSessionOptions(sandbox), timeout })).rejects.toThrow(
      "invalid timeout",
    );
  }
});

test("a closed session and a session that fails to open leave no sockets", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false });
  // Other test files share this process, so the server counts the connections.
  const control = join(sandbox.layout.icDir, "ovn_ic_nb_db.ctl");
  const countSockets = async () =>
    Number(/sessions:(\d+)/.exec(await sandbox.run("ovs-appctl", ["-t", control, "memory/show"]))?.[1] ?? 0);
  const options = getSessionOptions(sandbox);
  const session = await library.openSession(options);
  expect(await countSockets()).toBeGreaterThan(0);
  await session.read();
  await session.close();
  await expect(session.read()).rejects.toThrow("the session is closed");
  await expect(library.detachRouter(session, link, { dryRun: true })).rejects.toThrow(
    "the session is closed",
  );
  await expect(library.openSession({ icSb: options.icSb })).rejects.toThrow("no remotes are given for IC-NB");
  await expect(library.openSession({ ...options, icSb: "unix:/nonexistent" })).rejects.toThrow(
    "cannot read OVN_IC_Southbound",
  );
  await expect(library.openSession({ ...options, icSb: "nonsense" })).rejects.toThrow("nonsense");
  await waitUntil(async () => (await countSockets()) === 0, "IC-NB has no connections");
});

test("each expected failure has the code of its cause", async () => {
  const { sandbox, session } = await openTwoZones();
  const options = getSessionOptions(sandbox);
  const attach = (change: Partial<library.AttachRouterSpec>) =>
    library.attachRouter(session, { ...link, ...change });
  const failures: [ErrorCode, () => Promise<unknown>][] = [
    ["unknown-zone", () => attach({ zone: "az9" })],
    ["unknown-router", () => attach({ router: "lr9" })],
    ["unknown-transit-switch", () => attach({ transit: "ts9" })],
    ["unknown-gateway", () => library.drainGateway(session, "gw9")],
    [
      "unknown-router",
      () => library.applyManifest(session, { version: 1, zones: { az1: { routers: { lr9: {} } } } }),
    ],
    ["invalid-argument", () => attach({ mac: "0a" })],
    ["already-exists", () => library.renameZone(session, "az1", "az2")],
    ["conflict", () => library.detachRouter(session, link, { expectedDigest: "other" })],
    ["invalid-config", () => library.openSession({ ...options, icSb: "nonsense" })],
    ["invalid-config", () => library.openSession({ ...options, icSb: "ssl:127.0.0.1:1" })],
    ["invalid-argument", () => library.applyManifest(session, { version: 1, transit_switches: { "": {} } })],
    // @ts-expect-error: unlike `connect`, a session takes `icNb`
    ["invalid-argument", () => library.openSession({ remotes: { icNb: "unix:/nonexistent" } })],
    ["invalid-config", () => library.dumpDatabase("icSb", "nonsense")],
    ["unreachable", () => library.openSession({ ...options, icSb: "unix:/nonexistent" })],
    ["invalid-snapshot", () => library.readDatabaseFiles(["/nonexistent"])],
    ["invalid-snapshot", () => library.readSnapshot(Buffer.from("text"))],
  ];
  for (const [code, fail] of failures) {
    const error = await fail().catch((thrown: unknown) => thrown);
    expect(error, String(fail)).toBeInstanceOf(ProblemError);
    expect(error, String(fail)).toMatchObject({ code, name: error?.constructor.name });
  }
});

test("a session recovers a zone that was unreachable when the session was opened", async () => {
  const { sandbox } = await openTwoZones();
  const options = getSessionOptions(sandbox);
  const { nb = "", sb = "" } = options.zones?.["az2"] ?? {};
  const socket = join(sandbox.layout.icDir, "late.sock");
  await using session = await library.openSession({
    ...options,
    zones: { ...options.zones, az2: { nb: `unix:${socket}`, sb } },
  });
  const detach = (zone: string) => library.detachRouter(session, { ...link, zone }, { dryRun: true });
  await expect(detach("az2")).rejects.toMatchObject({
    code: "unreachable",
    cause: { name: "ConnectionError" },
  });
  await expect(detach("az1")).rejects.toMatchObject({
    code: "unreachable",
    result: { status: "refused", plan: { errors: [{ zone: "az2", errorCode: "unreachable" }] } },
  });

  symlinkSync(nb.replace("unix:", ""), socket);
  await waitUntil(
    () =>
      detach("az2").then(
        () => true,
        () => false,
      ),
    "the session has read az2",
  );
  expect(await library.detachRouter(session, { ...link, zone: "az2" })).toMatchObject({ status: "applied" });
});

test("closing a session rejects the changes that wait for approval, for the lock or for verification", async () => {
  const { sandbox, session: holder } = await openTwoZones();
  const closeAt = async (createReporter: (close: () => void) => library.ChangeReporter) => {
    const session = await library.openSession(getSessionOptions(sandbox));
    const reporter = createReporter(() => void setImmediate(() => session.close()));
    const error = await library.detachRouter(session, link, { reporter }).catch((thrown: unknown) => thrown);
    await expect(library.readRbacStatus(session)).rejects.toMatchObject({ code: "closed" });
    return error;
  };
  expect(await closeAt((close) => ({ confirm: () => new Promise(close) }))).toMatchObject({
    code: "closed",
    result: { steps: [{ written: false }] },
  });

  const onPlan = async () => {
    expect(await closeAt((close) => ({ onLock: close }))).toMatchObject({ code: "closed" });
  };
  await library.reserveAddresses(holder, { transitSwitch: "ts1" }, { reporter: { onPlan } });

  expect(await closeAt((close) => ({ onVerifying: close }))).toMatchObject({
    code: "closed",
    result: { steps: [{ written: true }] },
  });
});

test("a transaction that times out names the database and its zone", async () => {
  const { sandbox, session } = await openTwoZones();
  const server = sandbox.processes.get("az1/nb");
  let isFrozen = false;
  const onPlan = () => {
    isFrozen = true;
    server?.kill("SIGSTOP");
  };
  let error: unknown;
  try {
    // On a busy machine, the timeout can expire before there is a plan.
    await waitUntil(async () => {
      const options = { reporter: { onPlan }, force: true, timeout: 2000 };
      error = await library.drainZone(session, "az1", options).catch((thrown: unknown) => thrown);
      return isFrozen;
    }, "the drain has been planned");
  } finally {
    server?.kill("SIGCONT");
  }
  expect(error).toMatchObject({ message: expect.stringContaining("OVN_Northbound of zone az1") });
});
