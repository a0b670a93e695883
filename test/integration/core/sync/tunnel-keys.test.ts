/** The limits of tunnel keys. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { icNb } from "#core/schema/ic-nb";
import { icSb } from "#core/schema/ic-sb";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createTestController, settle, startTestSandbox, writeDatabase } from "#test/harness/zones/zones";

/** Starts zone az1 without northd, which would take minutes to process so many switches. */
async function startZoneWithoutNorthd() {
  const sandbox = await startTestSandbox({ azs: ["az1"], northd: false, schemas: writeNewestSchemas() });
  const warnings = new Set<string>();
  const az1 = createTestController(sandbox, "az1", { warn: ({ text }) => warnings.add(text) });
  return { sandbox, az1, warnings };
}

describe("tunnel keys", { timeout: 4 * WAIT_TIMEOUT_MS }, () => {
  it("exhausted in VXLAN mode: the waiting switch is reported and gets the next freed key", async () => {
    const { sandbox, az1, warnings } = await startZoneWithoutNorthd();
    const gateway = ["chassis-add", "gw1", "vxlan", "10.255.0.1"];
    const interconn = ["set", "Chassis", "gw1", "other_config:is-interconn=true"];
    await sandbox.run("ovn-sbctl", [...gateway, "--", ...interconn], "az1");
    az1.start();
    await settle(sandbox, az1);
    const names = Array.from({ length: 3072 }, (_, i) => `ts${i}`);
    await writeDatabase(icNb, sandbox.icNb, (transaction, replica) => {
      const options = { vxlan_mode: "true" };
      const [global] = replica.table("IC_NB_Global");
      if (global === undefined) transaction.insert("IC_NB_Global", { options });
      else transaction.update("IC_NB_Global", global._uuid, { options });
      for (const name of names) transaction.insert("Transit_Switch", { name });
    });
    await settle(sandbox, az1);
    const keys = () => [...az1.view.icSb.Datapath_Binding].map((row) => Number(row.tunnel_key));
    const all = Array.from({ length: 3072 }, (_, i) => 1024 + i);
    expect(keys().sort((left, right) => left - right)).toEqual(all);
    expect([...warnings]).toEqual([]);

    await sandbox.run("ovn-ic-nbctl", ["ts-add", "late"]);
    await settle(sandbox, az1);
    expect([...warnings]).toEqual(["Transit_Switch late: no free tunnel key for a datapath"]);
    expect(az1.view.icSbIndexes.datapathBySwitch.get("late")).toBeUndefined();
    const freed = az1.view.icSbIndexes.datapathBySwitch.get("ts7")?.tunnel_key;
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts7"]);
    await settle(sandbox, az1);
    expect(az1.view.icSbIndexes.datapathBySwitch.get("late")?.tunnel_key).toBe(freed);
  });

  it("exhausted on a switch: the waiting port is reported and gets the next freed key", async () => {
    const { sandbox, az1, warnings } = await startZoneWithoutNorthd();
    await sandbox.run("ovn-sbctl", ["chassis-add", "gw1", "geneve", "10.255.0.1"], "az1");
    az1.start();
    await settle(sandbox, az1);
    await writeDatabase(icNb, sandbox.icNb, (transaction) => {
      const port = { name: "trp1", chassis: "gw1", mac: "00:00:00:00:00:01", networks: ["169.254.50.1/24"] };
      const ports = [transaction.insert("Transit_Router_Port", port)];
      transaction.insert("Transit_Router", { name: "tr1", ports });
    });
    await settle(sandbox, az1);
    const binding = () => az1.view.icSbIndexes.portByName.get("trp1");
    expect(binding()).toBeDefined();
    // Assign all remaining tunnel keys to ports of another zone.
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      const [own] = replica.table("Port_Binding");
      const zone = transaction.insert("Availability_Zone", { name: "az9" });
      if (own !== undefined) transaction.delete("Port_Binding", own._uuid);
      for (let tunnel_key = 1; tunnel_key <= 32767; tunnel_key++) {
        const columns = {
          transit_switch: "tr1",
          availability_zone: zone,
          type: "transit-router-port",
        } as const;
        transaction.insert("Port_Binding", { ...columns, logical_port: `other${tunnel_key}`, tunnel_key });
      }
    });
    await settle(sandbox, az1);
    expect(binding()).toBeUndefined();
    expect([...warnings]).toEqual(["Transit_Router_Port trp1: no free tunnel key on tr1"]);
    await writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      const other = [...replica.table("Port_Binding")].find((row) => row.logical_port === "other4711");
      if (other !== undefined) transaction.delete("Port_Binding", other._uuid);
    });
    await settle(sandbox, az1);
    expect(binding()?.tunnel_key).toBe(4711);
  });

  it("in use are kept when duplicate datapaths are added", async () => {
    const { sandbox, az1, warnings } = await startZoneWithoutNorthd();
    await writeDatabase(icNb, sandbox.icNb, (transaction) => {
      for (const name of ["ts1", "ts2"]) transaction.insert("Transit_Switch", { name });
      transaction.insert("Transit_Router", { name: "tr1" });
    });
    az1.start();
    await settle(sandbox, az1);
    const datapaths = () =>
      [...az1.view.icSb.Datapath_Binding]
        .map((row) => `${row.type} ${row.transit_switch} ${row.tunnel_key}`)
        .sort();
    const before = datapaths();
    expect(before).toHaveLength(3);
    const keys = [...az1.view.icSb.Datapath_Binding].map((row) => Number(row.tunnel_key));
    await writeDatabase(icSb, sandbox.icSb, (transaction) => {
      const add = (transit_switch: string, tunnel_key: number) =>
        transaction.insert("Datapath_Binding", {
          transit_switch,
          tunnel_key,
          type: "transit-switch",
          nb_ic_uuid: randomUUID(),
        });
      // If datapaths share a tunnel key, the datapath with the lowest UUID keeps the key. Insert enough
      // duplicates to ensure that at least one duplicate has a lower UUID than the original.
      for (let i = 0; i < 16; i++) for (const key of keys) for (const name of ["gone", "ts2"]) add(name, key);
      for (const name of ["ts1", "ts2"]) add(name, 16711681);
    });
    await settle(sandbox, az1);
    expect(datapaths()).toEqual(before);
    expect([...warnings]).toEqual([]);
  });
});

it("a transit switch does not limit ovn-northd 26.03 after ic-vxlan_mode was removed, or from 768 datapaths", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], ovnRoot: ensureOvnRoot("sid") });
  const az1 = createTestController(sandbox, "az1");
  const nbctl = (...args: string[]) => sandbox.run("ovn-nbctl", ["--wait=sb", ...args], "az1");
  const getLimitAfter = async (...command: string[]) => {
    await sandbox.run("ovn-ic-nbctl", command);
    await settle(sandbox, az1);
    await nbctl("sync");
    return Number(JSON.parse(await nbctl("get", "NB_Global", ".", "options:max_tunid")));
  };
  az1.start();
  expect(await getLimitAfter("ts-add", "ts1")).toBe(1023);
  await nbctl("remove", "Logical_Switch", "ts1", "other_config", "ic-vxlan_mode");
  expect(await getLimitAfter("ts-add", "ts2")).toBeGreaterThan(1023);

  await getLimitAfter("ts-del", "ts1", "--", "ts-del", "ts2");
  const addSwitches = (prefix: string, length: number) =>
    nbctl(...Array.from({ length }, (_, i) => ["--", "ls-add", `${prefix}${i}`]).flat());
  await addSwitches("ls", 767);
  expect(await getLimitAfter("ts-add", "ts1")).toBe(1023);
  await nbctl("lr-add", "lr1");
  expect(await getLimitAfter("ts-list")).toBeGreaterThan(1023);

  await getLimitAfter("ts-del", "ts1");
  await addSwitches("more", 256);
  expect(await getLimitAfter("ts-add", "ts3")).toBeGreaterThan(1023);
  await nbctl("ls-add", "last");
  const find = ["--bare", "--columns=tunnel_key", "find", "Datapath_Binding", "external_ids:name=last"];
  expect(await sandbox.run("ovn-sbctl", find, "az1")).toMatch(/^\d+/);
});

it("a zone on 23.03 gets no ic-vxlan_mode=false, which would limit its keys after an upgrade", async () => {
  const sandbox = await startTestSandbox({ azs: ["az1"], ovnRoot: ensureOvnRoot("23.03.1") });
  const az1 = createTestController(sandbox, "az1");
  const readConfig = async () => {
    await settle(sandbox, az1);
    return sandbox.run("ovn-nbctl", ["get", "Logical_Switch", "ts1", "other_config"], "az1");
  };
  az1.start();
  await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
  expect(await readConfig()).not.toContain("ic-vxlan_mode");
  await sandbox.run("ovn-nbctl", ["set", "Logical_Switch", "ts1", "other_config:ic-vxlan_mode=true"], "az1");
  expect(await readConfig()).not.toContain("ic-vxlan_mode");
});

it.each(["23.03.1", "sid"] as const)(
  "ovn-northd %s accepts the keys of 100 new ports in a zone with a VXLAN gateway",
  { timeout: INSTALL_TIMEOUT_MS },
  async (release) => {
    const sandbox = await startTestSandbox({ azs: ["az1"], ovnRoot: ensureOvnRoot(release) });
    const az1 = createTestController(sandbox, "az1");
    const gateway = "chassis-add gw1 vxlan 10.255.0.1 -- set Chassis gw1 other_config:is-interconn=true";
    await sandbox.run("ovn-sbctl", gateway.split(" "), "az1");
    await sandbox.run("ovn-ic-nbctl", "set IC_NB_Global . options:vxlan_mode=true -- ts-add ts1".split(" "));
    az1.start();
    await settle(sandbox, az1);
    const names = Array.from({ length: 100 }, (_, i) => `p${i}`);
    const addPorts = names.map((name) => {
      const routerPort = `lrp-add lr1 lr1-${name} 02:00:00:00:00:01 169.254.100.1/24`;
      const settings = `type=router addresses=router options:router-port=lr1-${name}`;
      return `-- ${routerPort} -- lsp-add ts1 ${name} -- set Logical_Switch_Port ${name} ${settings}`;
    });
    await sandbox.run("ovn-nbctl", `--wait=sb lr-add lr1 ${addPorts.join(" ")}`.split(" "), "az1");
    await settle(sandbox, az1);
    await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");

    const registered = names.map((name) => Number(az1.view.icSbIndexes.portByName.get(name)?.tunnel_key));
    const getKeys = names.flatMap((name) => ["--", "get", "Port_Binding", name, "tunnel_key"]);
    const bound = (await sandbox.run("ovn-sbctl", getKeys, "az1")).trim().split("\n").map(Number);
    expect(bound).toEqual(registered);
  },
);
