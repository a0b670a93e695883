// Changes that run at the same time: the writer lock, and the verification of one change among several.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { Session } from "ovsdb-client-ts/internal";
import { expect, onTestFinished, test } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import * as library from "#operations/index";
import { WRITER_LOCK } from "#operations/pipeline/commit/writer-lock";
import { ChangeSession } from "#operations/pipeline/session/session";
import { joinCtlCommands } from "#test/harness/command-line";
import { createExpiringLimits, expireWaits } from "#test/harness/expiring-waits";
import { OVN_ICCTL_COMMAND, runOvnIc } from "#test/harness/programs/ic-daemon";
import { waitUntil } from "#test/harness/wait";
import { claimGatewayPorts } from "#test/harness/zones/gateway-claims";
import { listLearnedRoutes, startTwoZones } from "#test/harness/zones/zones";

async function openTwoZones() {
  const zones = await startTwoZones();
  const { env, azs } = zones.sandbox;
  for (const n of [1, 2]) {
    await claimGatewayPorts(zones.sandbox, `az${n}`, `gw${n}`);
    await zones.nbctl(`az${n}`, "--wait=sb", "lrp-set-gateway-chassis", "lr1-ts1", `gw${n}`);
  }
  await zones.settled();
  const remotes = { icNb: env["OVN_IC_NB_DB"] ?? "", icSb: env["OVN_IC_SB_DB"] ?? "" };
  const databases = Object.fromEntries([...azs].map(([name, { nb, sb }]) => [name, { nb, sb }]));
  const session = await library.openSession({ ...remotes, zones: databases });
  onTestFinished(() => session.close());
  return { ...zones, remotes, session };
}

/** Returns the writer lock on a new connection. */
async function connectLock(remotes: string) {
  const session = new Session({ remotes, database: icNb.name });
  onTestFinished(() => session.close());
  session.start();
  await session.whenUp();
  return session.lock(WRITER_LOCK);
}

const link = { zone: "az1", router: "lr1", transit: "ts1" };

test("of two concurrent aggregates that hide each other's routes, the second is refused", async () => {
  const { sandbox, session, settled } = await openTwoZones();
  const results = await Promise.allSettled(
    ["az1", "az2"].map((zone) =>
      library.attachRouter(session, { ...link, zone, aggregate: ["10.0.0.0/16"] }),
    ),
  );
  const statuses = results.map(
    (result) => (result.status === "fulfilled" ? result.value : result.reason.result).status,
  );
  expect(statuses.sort()).toEqual(["applied", "refused"]);
  await settled();
  for (const zone of ["az1", "az2"]) expect(await listLearnedRoutes(sandbox, zone)).toHaveLength(1);
});

test("a plan conflicts with an earlier change that ovn-northd has not processed", async () => {
  const { sandbox, session, nbctl } = await openTwoZones();
  await sandbox.processes.get("az2/northd")?.stop();
  await nbctl("az2", "set", "Logical_Router_Port", "lr1-ts1", 'mac="aa:aa:aa:aa:aa:99"');
  const attaching = library.attachRouter(session, { ...link, mac: "aa:aa:aa:aa:aa:99" }, { dryRun: true });
  const text = expect.stringContaining("aa:aa:aa:aa:aa:99");
  await expect(attaching).rejects.toMatchObject({
    result: { plan: { errors: expect.arrayContaining([expect.objectContaining({ text })]) } },
  });
});

test("a command reports that it waits for the lock, and ends on a timeout or SIGINT unless it is forced", async () => {
  const { sandbox, remotes } = await openTwoZones();
  await (await connectLock(remotes.icNb)).acquire();
  const run = (line: string) => runOvnIc(sandbox, ...line.split(" "));
  const waiting = "ovn-icctl az drain: waiting for another command to release the writer lock in IC-NB\n";

  const [file = "", ...args] = [...OVN_ICCTL_COMMAND, "az", "drain", "az1", "--yes"];
  const child = spawn(file, args, { env: { ...process.env, ...sandbox.env } });
  let stderr = "";
  child.stderr.on("data", (data) => {
    stderr += data;
  });
  await waitUntil(() => stderr === waiting, "the command waits");
  child.kill("SIGINT");
  expect(await once(child, "close")).toEqual([null, "SIGINT"]);
  expect(stderr).toBe(`${waiting}ovn-icctl az drain: interrupted while waiting for the writer lock\n`);

  const [timedOut, dryRun] = await Promise.all([
    expireWaits(/^writer lock:/, () => run("az drain az1 --yes")),
    run("az drain az1 --dry-run"),
  ]);
  expect(timedOut.stderr).toMatch(/another command still holds it after 30 s\n.*resume or kill it\n/);
  expect([timedOut.status, dryRun.status]).toEqual([1, 2]);

  const forced = await expireWaits(/^writer lock:/, () => run("az drain az1 --yes --force"));
  expect(forced.stderr).toContain("continuing because of --force");
  await waitUntil(async () => (await listLearnedRoutes(sandbox, "az2")).length === 0, "az1 is drained");
});

/** Attaches a second router of az1, and runs `commands` in a zone between the last commit and the verification. */
async function attachDuring(commands: readonly string[], zone = "az2") {
  const { sandbox, session, nbctl, settled } = await openTwoZones();
  await nbctl("az1", ...joinCtlCommands("lr-add lr2", "lrp-add lr2 lr2-ls2 aa:aa:aa:aa:01:02 10.0.11.1/24"));
  await settled();
  const args = [`--db=${sandbox.azs.get(zone)?.nb}`, ...joinCtlCommands(...commands)];
  const reporter: library.ChangeReporter = {
    onCommitted({ database }) {
      if (database === "nb") execFileSync("ovn-nbctl", args);
    },
  };
  return (await library.attachRouter(session, { ...link, router: "lr2" }, { reporter })).verification;
}

test.each([
  ["withdraws a route that the change was going to add", ["set NB_Global . options:ic-route-adv=false"]],
  ["deletes its port, and with it an existing route", ["lrp-del lr1-ts1"]],
  [
    "causes an error in another port",
    [
      "lrp-add lr1 lr1-ts1b aa:aa:aa:aa:02:09 169.254.100.99/24",
      "lsp-add ts1 ts1-az2b",
      "lsp-set-type ts1-az2b router",
      "lsp-set-addresses ts1-az2b router",
      "lsp-set-options ts1-az2b router-port=lr1-ts1b",
    ],
  ],
])("a change is verified although another tenant %s", async (_title, commands) => {
  const verification = await attachDuring(commands);
  expect(verification).toMatchObject({ result: "verified", findings: [] });
  expect(verification?.impact.filter(({ effect }) => effect !== "added")).toEqual([]);
});

test("a change whose own rows another client deletes is reported as reverted", async () => {
  expect(await attachDuring(["lrp-del lrp-lr2-ts1", "lsp-del lsp-ts1-az1-lr2"], "az1")).toMatchObject({
    result: "reverted",
  });
});

test.each([
  ["removes another route", "192.168.0.0/16"],
  ["is predicted to have no effect", "10.0.0.0/8"],
])("an unexplained loss on the switch of a filter that %s fails the verification", async (_title, prefix) => {
  const { sandbox, session, az1 } = await openTwoZones();
  // This imitates a controller that deletes a route although the simulation keeps it.
  await az1.close();
  const onCommitted = () =>
    void execFileSync("ovn-nbctl", [`--db=${sandbox.azs.get("az1")?.nb}`, "lr-route-del", "lr1"]);
  const spec = { ...link, zone: "az2", learn: [prefix] };
  const limits = createExpiringLimits(/^verification: .*which was not planned/);
  await using expiring = await ChangeSession.open(session.endpoints, limits);
  const { verification } = await library.attachRouter(expiring, spec, {
    allow: ["closed-paths=az2/lr1"],
    reporter: { onCommitted },
  });
  expect(verification).toMatchObject({
    result: "failed",
    findings: [{ text: "az1 loses 1 route via ts1, which was not planned" }],
  });
});
