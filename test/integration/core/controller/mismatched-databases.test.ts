/** Tests a controller and a pass whose databases do not belong together. */
import { expect, test, vi } from "vitest";
import { simulateZone, syncZone } from "#core/index";
import { STANDBY_CHALLENGE_LOCKS } from "#core/model/liveness/liveness-protocol";
import { waitForReplicas } from "#test/harness/controllers";
import { startCombinedServer } from "#test/harness/databases/combined-server";
import { isSbLockHeld } from "#test/harness/databases/locks";
import type { JsonRow } from "#test/harness/databases/transact";
import { insert, namedUuid, ovsdbMap } from "#test/harness/databases/transact";
import { startController } from "./test-connections.ts";

type Databases = Awaited<ReturnType<typeof startCombinedServer>>;

const OTHER_UUID = "00000000-0000-0000-0000-000000000001";

/** Adds the copy of a transit switch to NB, with a port of another zone. */
const addSwitchCopy = ({ run }: Databases, name = "ts1") =>
  run(
    "nb",
    insert("Logical_Switch_Port", "port", { name: `${name}-az2`, type: "remote" }),
    insert("Logical_Switch", "ls", {
      name,
      ports: namedUuid("port"),
      other_config: ovsdbMap({ "interconn-ts": name }),
    }),
  );

/** Adds the chassis gw1 to SB, and registers it in IC-SB for a zone. */
async function addGateway({ run }: Databases, zone: string, config: Record<string, string>) {
  const encap = insert("Encap", "encap", { type: "geneve", ip: "192.0.2.1" });
  const row: JsonRow = { name: "gw1", encaps: namedUuid("encap") };
  await run("sb", encap, insert("Chassis", "gw", { ...row, other_config: ovsdbMap(config) }));
  await run(
    "icSb",
    encap,
    insert("Availability_Zone", "az", { name: zone }),
    insert("Gateway", "gw", { ...row, availability_zone: namedUuid("az") }),
  );
}

test("the SB of another zone is refused without locks, until it has a datapath of this zone", async () => {
  const databases = await startCombinedServer();
  const { remote, remotes, insert: add } = databases;
  const addDatapath = (key: number, uuid: string) =>
    add("sb", "Datapath_Binding", { tunnel_key: key, external_ids: ovsdbMap({ "logical-switch": uuid }) });
  await addGateway(databases, "az1", { "is-remote": "true" });
  await addDatapath(1, OTHER_UUID);
  const mismatch = expect.stringContaining("belong to different zones");
  const onWarning = vi.fn();
  for (const run of [syncZone, simulateZone])
    await expect(run({ remotes, onWarning })).rejects.toMatchObject({
      code: "invalid-config",
      message: mismatch,
    });
  expect(onWarning).not.toHaveBeenCalled();

  const warn = vi.fn();
  const { controller, until, settle } = startController(remotes, { warn });
  await until(() => controller.state === "standby");
  controller.pause();
  controller.resume();
  await waitForReplicas(controller);
  expect(controller).toMatchObject({ status: { locked: false }, blockedReason: { text: mismatch } });
  expect([controller.checkReadiness(), warn.mock.calls]).toEqual([
    mismatch,
    [[expect.objectContaining({ text: mismatch })]],
  ]);
  expect(await isSbLockHeld(remote, STANDBY_CHALLENGE_LOCKS.request)).toBe(false);

  await addDatapath(2, await add("nb", "Logical_Switch", { name: "ls1" }));
  await settle();
  expect(controller.blockedReason).toBeNull();
});

test("the IC databases of another deployment are refused until they have all transit switches of the zone", async () => {
  const databases = await startCombinedServer();
  const { remotes, insert: add, select } = databases;
  await addSwitchCopy(databases);
  await addSwitchCopy(databases, "ts2");
  const { controller, until, settle } = startController(remotes);
  await until(() => controller.state === "standby");
  await add("icNb", "Transit_Switch", { name: "ts1" });
  await until(() => controller.view.icNb.Transit_Switch.size === 1);
  expect(controller.blockedReason?.text).toContain("belongs to a different OVN-IC deployment");
  expect(await select("icSb", "Availability_Zone")).toEqual([]);
  await add("icNb", "Transit_Switch", { name: "ts2" });
  await settle();
  expect(await select("nb", "Logical_Switch")).toHaveLength(2);
});

test("a recreated IC-NB fails a pass, which keeps the zone's transit switch", async () => {
  const databases = await startCombinedServer();
  await addSwitchCopy(databases);
  await databases.update("nb", "NB_Global", { external_ids: ovsdbMap({ "interconn-nb": OTHER_UUID }) });
  await expect(syncZone({ remotes: databases.remotes })).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringMatching(/^IC-NB was recreated or replaced/),
  });
  expect(await databases.select("nb", "Logical_Switch")).toHaveLength(1);
});

test("a dry run warns once about an empty IC-SB if the zone has a gateway of another zone", async () => {
  const databases = await startCombinedServer();
  await databases.run(
    "sb",
    insert("Encap", "encap", { type: "geneve", ip: "192.0.2.2" }),
    insert("Chassis", "gw", {
      name: "gw2",
      encaps: namedUuid("encap"),
      other_config: ovsdbMap({ "is-remote": "true" }),
    }),
  );
  const warnings: string[] = [];
  const { notes } = await simulateZone({
    remotes: databases.remotes,
    onWarning: (text) => warnings.push(text),
  });
  expect(warnings.filter((text) => text.includes("IC0211"))).toHaveLength(1);
  expect(notes.map(({ text }) => text)).toEqual(warnings);
});

test("a pass fails while the zone's gateway is registered under a former name", async () => {
  const databases = await startCombinedServer();
  await databases.insert("icSb", "Availability_Zone", { name: "az1" });
  await addGateway(databases, "old", { "is-interconn": "true" });
  await expect(syncZone({ remotes: databases.remotes })).rejects.toMatchObject({
    code: "failed-precondition",
    message: expect.stringContaining("old"),
  });
});
