import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { connect } from "#core/index";
import { startCombinedServer } from "#test/harness/databases/combined-server";
import { createTempDirectory } from "#test/harness/programs/ic-daemon";

/** Returns "ok", or the code and the message of the error. */
const describeResult = (call: Promise<unknown>) =>
  call.then(
    () => "ok",
    ({ code, message }) => `${code}: ${message}`,
  );

test("adding or deleting a transit switch twice fails unless it is allowed", async () => {
  await using ic = await connect({ remotes: (await startCombinedServer()).remotes });
  for (const name of ["ts1", "ts2"]) await ic.addTransitSwitch(name);
  expect(await describeResult(ic.addTransitSwitch("ts1"))).toMatch(/^already-exists/);
  await ic.addTransitSwitch("ts1", { mayExist: true });
  await ic.deleteTransitSwitch("ts1");
  expect(await describeResult(ic.deleteTransitSwitch("ts1"))).toMatch(/^unknown-transit-switch/);
  await ic.deleteTransitSwitch("ts1", { ifExists: true });
  expect(await describeResult(ic.addTransitSwitch(""))).toMatch(/^invalid-argument/);
  expect(await ic.select("icNb", "Transit_Switch")).toMatchObject([{ name: "ts2" }]);
  const results = await Promise.all([1, 2].map(() => describeResult(ic.addTransitSwitch("ts3"))));
  expect(results.sort()).toEqual([expect.stringMatching(/^already-exists/), "ok"]);
});

test("an unknown table or database, an unreachable server and a closed client have different codes", async () => {
  const { remotes } = await startCombinedServer();
  const ic = await connect({ remotes: { ...remotes, sb: "unix:/nonexistent" } });
  // @ts-expect-error: the table is in IC-SB
  expect(await describeResult(ic.select("icNb", "Route"))).toMatch(/^not-found/);
  // @ts-expect-error: the name of the database is misspelled
  expect(await describeResult(ic.select("icnb", "Route"))).toMatch(/^invalid-argument: unknown database/);
  expect(await describeResult(ic.select("sb", "Chassis"))).toMatch(/^unreachable: cannot read SB/);
  await ic.close();
  expect(await describeResult(ic.select("icNb", "Transit_Switch"))).toMatch(/^closed/);
  expect(await describeResult(connect({ remotes: { ...remotes, icSb: "unix:/nonexistent" } }))).toMatch(
    /^unreachable: cannot connect to IC-SB/,
  );
});

test("the reconnecting client is shared until it is closed", async () => {
  await using ic = await connect({ remotes: (await startCombinedServer()).remotes });
  const client = await ic.getOvsdbClient("icNb");
  expect(await ic.getOvsdbClient("icNb")).toBe(client);
  await client.close();
  expect((await ic.getOvsdbClient("icNb")).connected).toBe(true);
});

interface SelectionCase {
  /** The label in the config file, if the file lists the zone. */
  readonly label?: string;
  readonly zone?: string;
  /** `NB_Global.name` of the selected NB, and of this host's NB if that is another database. */
  readonly name: string;
  readonly localName?: string;
}

test.each<[SelectionCase, RegExp]>([
  [{ label: "az1", name: "az1" }, /^ok$/],
  [{ label: "az1", name: "az2" }, /^invalid-config: zone az1 is configured at .* belongs to zone az2$/],
  [{ zone: "az1", name: "az1" }, /^ok$/],
  [{ zone: "az1", name: "" }, /^ok$/],
  [{ zone: "az1", name: "az2" }, /unknown zone "az1"/],
  [{ label: "az1", name: "az1", localName: "az1" }, /^ok$/],
  [{ label: "az1", name: "az1", localName: "" }, /^ok$/],
  [{ label: "az1", name: "az1", localName: "az2" }, /^invalid-argument: .* the local sockets belong to az2$/],
])("reading SB with %j results in %s", async ({ label, zone, name, localName }, expected) => {
  const { remote } = await startCombinedServer(name);
  const local = localName === undefined ? remote : (await startCombinedServer(localName)).remote;
  const config = join(createTempDirectory(), "config.toml");
  writeFileSync(config, label === undefined ? "" : `zones.${label} = { nb = "${remote}", sb = "${remote}" }`);
  const findFallback = () => ({ remotes: local, tls: {} });
  await using ic = await connect({ config, findFallback, ...(zone && { zone }) });
  expect(await describeResult(ic.select("sb", "Chassis"))).toMatch(expected);
});

test("an unreachable NB of a named zone is reported, because its name cannot be verified", async () => {
  const remotes = { ...(await startCombinedServer()).remotes, nb: "unix:/nonexistent" };
  await using ic = await connect({ config: "/dev/null", zone: "az1", remotes });
  expect(await describeResult(ic.select("nb", "NB_Global"))).toMatch(
    /^unreachable: cannot read the NB of zone az1: .*No such file/,
  );
});
