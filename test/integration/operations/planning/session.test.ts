import { expect, onTestFinished, test, vi } from "vitest";
import type { DeploymentEndpoints, ZoneEndpoints } from "#core/connection/endpoints";
import { ProblemError } from "#core/util/problem";
import { openSession } from "#operations/index";
import { ChangeSession } from "#operations/pipeline/index";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import {
  addRouter,
  MISSING_SERVER,
  usePlannedDeployments,
} from "#test/harness/deployment/planned-deployment";
import { createExpiringLimits } from "#test/harness/expiring-waits";
import { fixtureUuid } from "#test/harness/memory/memory-zone";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const createDeployment = usePlannedDeployments();

/** A router without a datapath would be read in any case, because ovn-northd has not processed it yet. */
const addDatapath: FixtureMutation = (fixture) =>
  fixture.add("az1.sb", "Datapath_Binding", {
    _uuid: "spare",
    tunnel_key: 9,
    nb_uuid: fixtureUuid("nb", "Logical_Router", "spare"),
  });

async function prepareServers() {
  const session = await (await createDeployment(addRouter("az1", "spare"), addDatapath)).openSession();
  const [az1 = expect.unreachable(), az2 = expect.unreachable()] = session.endpoints.zones;
  const open = async (
    changes: Partial<DeploymentEndpoints>,
    settings: Partial<Parameters<typeof ChangeSession.open>[1]> = {},
  ) => {
    const opened = await ChangeSession.open(
      { ...session.endpoints, ...changes },
      { timeout: WAIT_TIMEOUT_MS, ...settings },
    );
    onTestFinished(() => opened.close());
    return opened;
  };
  return { session, az1, az2, open };
}

/** Returns `CODE: MESSAGE` if `run` throws, followed by the hints that are plain text. */
function describeError(run: () => unknown): string | null {
  try {
    run();
    return null;
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error;
    return [`${error.code}: ${error.message}`, ...error.hints.filter((hint) => hint === "proceed")].join(
      "; ",
    );
  }
}

test("a zone that cannot be written is reported as a peer, unknown, unreachable or mislabelled", async () => {
  const { az1, az2, open } = await prepareServers();
  const openWith = (...zones: ZoneEndpoints[]) => open({ zones });
  const openNb = (session: ChangeSession, zone: string) =>
    describeError(() => session.openTarget({ database: "nb", zone }));

  const local = await openWith({ ...az1, name: null });
  expect(["az1", "az2", "az9"].map((zone) => openNb(local, zone))).toEqual([
    null,
    "unknown-zone: zone az2 is a peer: its NB and SB are not configured",
    expect.stringMatching(/^unknown-zone: (?!.*is a peer).*az9/),
  ]);
  expect(
    ["az1", "az2", "az9"].map((zone) =>
      describeError(() => local.requireZone(["nb", "sb"], zone, "proceed"))?.endsWith("; proceed"),
    ),
  ).toEqual([undefined, true, false]);

  const lost = await openWith(
    { name: null, nb: MISSING_SERVER, sb: MISSING_SERVER },
    { ...az2, sb: MISSING_SERVER },
  );
  expect(openNb(lost, "az1")).toMatch(/^unreachable: cannot read OVN_Northbound of the local zone: /);
  expect(openNb(lost, "az2")).toBeNull();
  expect(describeError(() => lost.openTarget({ database: "sb", zone: "az2" }))).toMatch(
    /^unreachable: cannot read OVN_Southbound of zone az2: /,
  );

  const renamed = await openWith({ ...az1, name: "old" }, az2);
  const mismatch = expect.stringMatching(
    /^invalid-config: zone old is configured at .* belongs to zone az1$/,
  );
  expect(["az1", "old", "az2", "az9"].map((zone) => openNb(renamed, zone))).toEqual([
    mismatch,
    mismatch,
    null,
    expect.stringMatching(/^unknown-zone/),
  ]);
});

test("only a session for an undo opens without an IC database, and it cannot catch up", async () => {
  const { session, open } = await prepareServers();
  const UNREADABLE = /^cannot read OVN_IC_Southbound: /;
  await expect(open({ icSb: MISSING_SERVER })).rejects.toThrow(UNREADABLE);
  await expect(open({ icSb: session.endpoints.icNb })).rejects.toThrow("OVN_IC_Northbound");
  const undo = await open({ icSb: MISSING_SERVER }, { isIcOptional: true });
  expect(undo.icNb.remote).toBe(session.endpoints.icNb.remotes);
  await expect(undo.catchUp(WAIT_TIMEOUT_MS)).rejects.toThrow(UNREADABLE);
});

test("a session reads a waived zone that responds, and no zone if it selects IC tables", async () => {
  const { open } = await prepareServers();
  const waived = await open({}, { waivedZones: ["az2"] });
  expect([...waived.deployment().loadedZones.keys()]).toEqual(["az1", "az2"]);
  const icOnly = await open({}, { icTables: { icNb: {}, icSb: {} } });
  expect([icOnly.endpoints.zones, icOnly.deployment().loadedZones.size]).toEqual([[], 0]);
});

test("an unattached router is read only on request", async () => {
  const { session } = await prepareServers();
  const states = [session.deployment(), await session.refresh({ routers: ["az1/spare"] })];
  for (const options of [{}, { routers: ["az1/spare"] }, { everything: true }])
    states.push(await session.read(options));
  const counts = states.map(
    ({ loadedZones }) => [...(loadedZones.get("az1")?.view.nb.Logical_Router ?? [])].length,
  );
  expect(counts).toEqual([1, 2, 1, 2, 2]);
  await expect(session.read({ routers: ["az1/lr9"] })).rejects.toThrow("lr9");
});

test("a closed session rejects every use, and closes only a pool of its own", async () => {
  const { session, open } = await prepareServers();
  const limits = createExpiringLimits();
  const borrower = await open({}, limits);
  const closeReplicas = vi.spyOn(borrower.live, "close");
  await Promise.all([session.close(), borrower.close()]);
  expect([session.pool.closedSignal.aborted, limits.pool.closedSignal.aborted]).toEqual([true, false]);
  expect(closeReplicas).toHaveBeenCalledOnce();
  const uses = [
    () => borrower.deployment(),
    () => borrower.icNb,
    () => borrower.refresh(),
    () => borrower.read(),
    () => borrower.catchUp(1),
  ];
  for (const use of uses) await expect((async () => use())()).rejects.toMatchObject({ code: "closed" });
});

test.each<[Parameters<typeof openSession>[0], RegExp]>([
  [{ icNb: "unix:a", config: "file" }, /either a config file or remotes/],
  [{ icNb: "unix:a" }, /^no remotes are given for IC-SB$/],
  [{ zones: {} }, /^no remotes are given for IC-NB$/],
  [{ icNb: "unix:a", icSb: "unix:b", timeout: -1 }, /timeout/],
  [{ icNb: "unix:a", icSb: "unix:b", zones: { az1: { nb: "nowhere", sb: "unix:c" } } }, /nowhere/],
])("the options %j are rejected", async (options, message) => {
  await expect(openSession(options)).rejects.toThrow(message);
});
