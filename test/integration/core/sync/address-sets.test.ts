/** Tests address sets across zones. This feature needs the newest schemas. */
import { describe, expect, it } from "vitest";
import { RejectionCounter } from "#commands/controller/rejection-counter";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { icSb } from "#core/schema/ic-sb";
import { sb } from "#core/schema/sb";
import type { ControllerConfig } from "#core/sync/controller/options";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  createTestController,
  selectRows,
  settle,
  startTestSandbox,
  startTwoZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

/** @param second options for az2's controller */
async function startWithAddressSets(second: Partial<ControllerConfig> = {}) {
  const deployment = await startTwoZones({}, { schemas: writeNewestSchemas() }, second);
  const { sandbox, settled, nbctl, az1 } = deployment;
  /** Marks address sets for advertisement, as a newer northd does. */
  const mark = (zone: string, ...names: string[]) =>
    writeDatabase(sb, sandbox.azs.get(zone)?.sb ?? "", (transaction, replica) => {
      for (const row of replica.table("Address_Set"))
        if (names.includes(row.name))
          transaction.setKey("Address_Set", row._uuid, "options", "ic-adv", "true");
    });
  const add = async (zone: string, name: string, ...addresses: string[]) => {
    await nbctl(
      zone,
      "--wait=sb",
      "create",
      "Address_Set",
      `name=${name}`,
      `addresses=${addresses.join(",")}`,
    );
    await mark(zone, name);
  };
  const learnt = async (zone: string) => {
    const sets = await selectRows(sandbox, `${zone}.nb`, "Address_Set", "name,addresses,external_ids");
    return sets.filter(([, , ids]) => JSON.stringify(ids).includes("ic-learnt")).map(([a, b]) => [a, b]);
  };
  const known = () =>
    [...az1.view.icSb.Address_Set].map(({ name, addresses, availability_zone: zone }) => [
      az1.view.icSb.Availability_Zone.get(zone)?.name,
      name,
      addresses,
    ]);
  await nbctl("az1", "set", "NB_Global", ".", "options:ic-as-adv=true");
  await nbctl("az2", "set", "NB_Global", ".", "options:ic-as-adv=true", "options:ic-as-learn=true");
  await settled();
  return { ...deployment, add, learnt, known };
}

describe("address sets", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are advertised, learned and kept in sync with their source", async () => {
    const { sandbox, az1, az2, settled, nbctl, add, learnt, known } = await startWithAddressSets();
    await nbctl("az1", "create", "Address_Set", "name=private", "addresses=10.9.9.9");
    await add("az1", "as1", "10.0.1.5", "10.0.1.6");
    await settled();
    expect(known()).toEqual([["az1", "as1", ["10.0.1.5", "10.0.1.6"]]]);
    expect(await learnt("az2")).toEqual([["as1", ["10.0.1.5", "10.0.1.6"]]]);
    expect(await learnt("az1")).toEqual([]);
    await nbctl("az1", "--wait=sb", "set", "Address_Set", "as1", "addresses=10.0.1.6,10.0.1.7");
    await settled();
    expect(await learnt("az2")).toEqual([["as1", ["10.0.1.6", "10.0.1.7"]]]);
    await nbctl("az2", "destroy", "Address_Set", "as1");
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az2");
    await settled();
    expect(await learnt("az2")).toEqual([["as1", ["10.0.1.6", "10.0.1.7"]]]);
    await Promise.all([az1.close(), az2.close()]);
    expect([...(await syncOnce(sandbox, "az1")), ...(await syncOnce(sandbox, "az2"))]).toEqual([]);
  });

  it("from several zones are merged, and deleted with the last source", async () => {
    const { settled, nbctl, add, learnt, az1 } = await startWithAddressSets();
    await add("az1", "both", "10.0.1.5");
    await settled();
    const zone = az1.view.zone;
    expect(await learnt("az2")).toEqual([["both", "10.0.1.5"]]);
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-as-adv=false");
    await settled();
    expect(zone).not.toBeNull();
    expect(await learnt("az2")).toEqual([]);
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-as-adv=true");
    await settled();
    expect(await learnt("az2")).toHaveLength(1);
    await nbctl("az1", "destroy", "Address_Set", "both");
    await settled();
    expect(await learnt("az2")).toEqual([]);
  });

  it("never overwrite a local address set", async () => {
    const { sandbox, settled, nbctl, add, learnt } = await startWithAddressSets();
    await nbctl("az2", "create", "Address_Set", "name=as1", "addresses=1.1.1.1");
    await add("az1", "as1", "10.0.1.5");
    await settled();
    expect(await selectRows(sandbox, "az2.nb", "Address_Set", "name,addresses,external_ids")).toEqual([
      ["as1", "1.1.1.1", {}],
    ]);
    await nbctl("az2", "destroy", "Address_Set", "as1");
    await settled();
    expect(await learnt("az2")).toEqual([["as1", "10.0.1.5"]]);
    await nbctl("az2", "remove", "NB_Global", ".", "options", "ic-as-learn");
    await settled();
    expect(await learnt("az2")).toEqual([]);
  });
});

describe("address sets of other zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("cannot use the names of sets that northd generates", async () => {
    const warned: Diagnostic[] = [];
    const dropped = new RejectionCounter();
    const { sandbox, az1, az2, settled, nbctl, sbctl, learnt, offer } = await startWithRemoteAddressSets(
      warned,
      dropped,
    );
    await nbctl("az2", "pg-add", "pg1");
    await nbctl("az2", "--wait=sb", "sync");
    const names = (await sbctl("az2", "--bare", "--columns=name", "list", "Address_Set")).trim().split(/\s+/);
    expect(names).toEqual(expect.arrayContaining(["pg1_ip4", "pg1_ip6", "svc_monitor_mac"]));
    names.push("_rtr_lb_5_ip4");
    for (const name of [...names, "pg2_ip4", "as1"]) await offer(name, "10.9.9.9");
    await settled();
    expect(await learnt("az2")).toEqual([
      ["as1", "10.9.9.9"],
      ["pg2_ip4", "10.9.9.9"],
    ]);
    const { reason, text } = warned.find((diagnostic) => diagnostic.text.includes("pg1_ip4")) ?? {};
    expect(reason).toBe("address-set-name-taken");
    expect(text).toBe(
      "address set pg1_ip4 is not learned from other zones: ovn-northd generates a set with this name for port group pg1",
    );
    expect(dropped.counts.get("address-set-name-taken")).toBe(names.length);

    // A new port group takes over the name of a learned address set. The address set is learned again after
    // the port group is deleted.
    const addresses = async (name: string) =>
      (await selectRows(sandbox, "az2.sb", "Address_Set", "name,addresses")).find(
        ([setName]) => setName === name,
      )?.[1];
    await nbctl("az2", "--wait=sb", "pg-add", "pg2");
    await settled();
    expect((await learnt("az2")).map(([name]) => name)).toEqual(["as1"]);
    expect(await addresses("pg2_ip4")).toEqual([]);
    await nbctl("az2", "--wait=sb", "pg-del", "pg2");
    await settled();
    expect((await learnt("az2")).map(([name]) => name)).toEqual(["as1", "pg2_ip4"]);
    expect(await addresses("pg2_ip4")).toBe("10.9.9.9");
    await Promise.all([az1.close(), az2.close()]);
    expect(await syncOnce(sandbox, "az2")).toEqual([]);
  });

  it("do not replace an SB set that has no NB counterpart", async () => {
    const found: Diagnostic[] = [];
    const sandbox = await startTestSandbox({ azs: ["az2"], northd: false, schemas: writeNewestSchemas() });
    const az2 = createTestController(sandbox, "az2", { finding: (diagnostic) => found.push(diagnostic) });
    az2.start();
    const southbound = (fill: Parameters<typeof writeDatabase<typeof sb>>[2]) =>
      writeDatabase(sb, sandbox.azs.get("az2")?.sb ?? "", fill);
    await southbound((transaction) =>
      transaction.insert("Address_Set", { name: "own", addresses: ["1.1.1.1"] }),
    );
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-as-learn=true"], "az2");
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      const availability_zone = transaction.insert("Availability_Zone", { name: "az9" });
      transaction.insert("Address_Set", { name: "own", availability_zone, addresses: ["10.9.9.9"] });
    });
    await settle(sandbox, az2);
    expect([...az2.view.nb.Address_Set]).toEqual([]);
    expect(found.map(({ reason }) => reason)).toContain("address-set-name-taken");
    await southbound((transaction, replica) => {
      for (const row of replica.table("Address_Set")) transaction.delete("Address_Set", row._uuid);
    });
    await settle(sandbox, az2);
    expect([...az2.view.nb.Address_Set].map(({ name }) => name)).toEqual(["own"]);
    // northd copies a learned address set to SB. That copy must not cause the learned set to be deleted.
    await southbound((transaction) =>
      transaction.insert("Address_Set", { name: "own", addresses: ["10.9.9.9"] }),
    );
    await settle(sandbox, az2);
    expect([...az2.view.nb.Address_Set].map(({ name }) => name)).toEqual(["own"]);
  });

  it("lose invalid elements when ic-strict is set", async () => {
    const warned: Diagnostic[] = [];
    const { sandbox, settled, learnt, offer } = await startWithRemoteAddressSets(
      warned,
      new RejectionCounter(),
    );
    const good = ["10.0.0.0/8", "10.0.0.1", "aa:aa:aa:aa:aa:01", "fd00::/64", "fd00::1"];
    await offer("as1", ...good, "10.0.0", "$other", "all of it");
    await offer("as2", "nothing");
    await settled();
    expect(await learnt("az2")).toContainEqual(["as2", "nothing"]);
    await sandbox.run("ovn-nbctl", ["set", "NB_Global", ".", "options:ic-strict=true"], "az2");
    await settled();
    expect(await learnt("az2")).toEqual([
      ["as1", good],
      ["as2", []],
    ]);
    expect(warned.find(({ text }) => text.includes("as1"))).toMatchObject({
      reason: "invalid-address-set-element",
      text: 'address set as1 of zone az1: ignoring invalid elements "$other", "10.0.0", "all of it"',
    });
  });
});

/**
 * Starts az2's controller with callbacks that record rejected rows. The test writes the rows of az1 directly.
 */
async function startWithRemoteAddressSets(warned: Diagnostic[], dropped: RejectionCounter) {
  const deployment = await startWithAddressSets({
    warn: (diagnostic) => warned.push(diagnostic),
    explain: dropped.explain,
    observers: [dropped],
  });
  await deployment.az1.close();
  const offer = (name: string, ...addresses: string[]) =>
    writeDatabase(icSb, deployment.sandbox.icSb, (transaction, replica) => {
      const zone = [...replica.table("Availability_Zone")].find((row) => row.name === "az1");
      if (zone === undefined) throw new Error("az1 is not registered");
      transaction.insert("Address_Set", { name, availability_zone: zone._uuid, addresses });
    });
  return { ...deployment, offer, settled: () => settle(deployment.sandbox, deployment.az2) };
}
