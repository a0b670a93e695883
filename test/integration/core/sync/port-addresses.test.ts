import { describe, expect, it } from "vitest";
import { RejectionCounter } from "#commands/controller/rejection-counter";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { icSb } from "#core/schema/ic-sb";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { createFakeRemoteZone } from "#test/harness/zones/fake-remote-zone";
import {
  createTestController,
  selectRows,
  settle,
  startTwoSyncedZones,
  syncOnce,
  writeDatabase,
} from "#test/harness/zones/zones";

const ADDRESS = "aa:aa:aa:aa:aa:02 169.254.100.2/24";

/** Only az1 runs a controller. az2 has the router port ts1-az2 on ts1. */
async function startSingleController() {
  const sandbox = await startTwoSyncedZones();
  const warned: Diagnostic[] = [];
  const dropped = new RejectionCounter();
  const told = { warn: (diagnostic: Diagnostic) => warned.push(diagnostic), explain: dropped.explain };
  const az1 = createTestController(sandbox, "az1", { ...told, observers: [dropped] });
  az1.start();
  const settled = () => settle(sandbox, az1);
  await settled();
  /** Changes the address of az2's port. */
  const say = (address: string) =>
    writeDatabase(icSb, sandbox.icSb, (transaction, replica) => {
      for (const row of replica.table("Port_Binding"))
        if (row.logical_port === "ts1-az2") transaction.update("Port_Binding", row._uuid, { address });
    });
  /** Returns the addresses of the remote port in az1, or null if the port does not exist. */
  const remote = async () => {
    const ports = await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name,addresses");
    return ports.find(([name]) => name === "ts1-az2")?.[1] ?? null;
  };
  const nbctl = (...args: string[]) => sandbox.run("ovn-nbctl", ["--wait=sb", ...args], "az1");
  const warnings = (reason: string) =>
    warned.filter((diagnostic) => diagnostic.reason === reason).map(({ text }) => text);
  return { sandbox, az1, settled, say, remote, nbctl, warned, warnings, dropped };
}

describe("addresses of ports of other zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are copied unchanged until ic-strict is set", async () => {
    const { settled, say, remote, nbctl } = await startSingleController();
    await say("nonsense");
    await settled();
    expect(await remote()).toBe("nonsense");
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    await settled();
    expect(await remote()).toBe("unknown");
  });

  it("are replaced with unknown in strict mode if they are invalid", async () => {
    const { settled, say, remote, nbctl, warned, warnings, dropped } = await startSingleController();
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    expect(await remote()).toBe(ADDRESS);
    for (const address of [
      "unknown",
      "AA:aa:aa:aa:aa:2",
      "aa:aa:aa:aa:aa:02  169.254.100.2/24 FD00::0:2/64",
      "aa:aa:aa:aa:aa:02 10.0.0.9",
    ]) {
      await say(address);
      await settled();
      expect(await remote()).toBe(address);
    }
    await say("");
    await settled();
    expect(await remote()).toEqual([]);
    expect(warned).toEqual([]);
    const long = `aa:aa:aa:aa:aa:02${" 169.254.100.2/24".repeat(300)}`;
    for (const address of [
      "router",
      "dynamic",
      "aa:aa:aa:aa:aa:02 dynamic",
      "aa:aa:aa:aa:aa:02 169.254.100",
      "x",
      long,
    ]) {
      await say(ADDRESS);
      await settled();
      expect(dropped.counts.get("port-address-invalid") ?? 0).toBe(0);
      await say(address);
      await settled();
      expect(await remote()).toBe("unknown");
      expect(dropped.counts.get("port-address-invalid")).toBe(1);
    }
    expect(warnings("port-address-invalid")[0]).toBe(
      'remote port ts1-az2 on ts1: invalid address "router"; using "unknown"',
    );
    expect(Math.max(...warnings("port-address-invalid").map((text) => text.length))).toBeLessThan(300);
  });

  it("cause the port to be rejected by ic-port-address-check if they are invalid", async () => {
    const { settled, say, remote, nbctl, warnings } = await startSingleController();
    await nbctl("set", "NB_Global", ".", "options:ic-port-address-check=true");
    for (const [address, expected] of [
      ["nonsense", null],
      ["unknown", "unknown"],
      [`${ADDRESS} nonsense`, null],
      ["", []],
      ["AA:aa:aa:aa:aa:2 169.254.100.2/24 FD00::0:2/64", "AA:aa:aa:aa:aa:2 169.254.100.2/24 FD00::0:2/64"],
    ] as const) {
      await say(address);
      await settled();
      expect(await remote(), address).toEqual(expected);
    }
    expect(warnings("port-address-invalid")[0]).toBe(
      'remote port ts1-az2 on ts1: invalid address "nonsense"; ignoring the port',
    );
  });

  it("that duplicate an existing remote port's address are rejected until the address is free", async () => {
    const { sandbox, settled, say, remote, nbctl, warnings } = await startSingleController();
    await nbctl("set", "NB_Global", ".", "options:ic-port-address-check=true");
    const listPorts = async () => (await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name")).flat();
    const az9 = await createFakeRemoteZone(sandbox);
    await az9.port("ts1-az9", 9, { address: '"aa:aa:aa:aa:aa:09 169.254.100.2/24"' });
    await settled();
    expect(await remote()).toBe(ADDRESS);
    expect(await listPorts()).not.toContain("ts1-az9");
    expect(warnings("port-address-taken").at(-1)).toBe(
      "remote port ts1-az9 on ts1 has the same address (169.254.100.2) as remote port ts1-az2 and is ignored",
    );
    await say("aa:aa:aa:aa:aa:02 169.254.100.3/24");
    await settled();
    expect(await listPorts()).toEqual(expect.arrayContaining(["ts1-az2", "ts1-az9"]));
  });

  it("that duplicate a local port's address cause a warning and can be rejected", async () => {
    const { sandbox, az1, settled, say, remote, nbctl, warnings, dropped } = await startSingleController();
    const taken = () => dropped.counts.get("port-address-taken") ?? 0;
    const both = "aa:aa:aa:aa:aa:09 169.254.100.2/24 169.254.100.1/24";
    await say(both);
    await settled();
    expect(await remote()).toBe(both);
    expect(warnings("port-address-taken").at(-1)).toBe(
      "remote port ts1-az2 on ts1 has the same address (169.254.100.1) as local port ts1-az1: " +
        "change one of them (NB_Global.options:ic-port-address-check=true rejects such ports)",
    );
    await nbctl("set", "NB_Global", ".", "options:ic-port-address-check=true");
    await settled();
    expect(await remote()).toBeNull();
    expect(taken()).toBe(1);
    // Change the local router port's address to resolve the conflict with the remote port. Then change the
    // address again to recreate the conflict.
    const network = (prefix: string) => nbctl("set", "Logical_Router_Port", "lr1-ts1", `networks=${prefix}`);
    await network("169.254.100.7/24");
    await settled();
    expect(await remote()).toBe(both);
    expect(taken()).toBe(0);
    await nbctl("set", "Logical_Router_Port", "lr1-ts1", 'mac="AA:aa:aa:aa:aa:9"');
    await settled();
    expect(await remote()).toBeNull();
    await nbctl("set", "Logical_Router_Port", "lr1-ts1", 'mac="aa:aa:aa:aa:aa:01"');
    await settled();
    expect(await remote()).toBe(both);
    // A VM's address conflicts with a remote port only if the VM is on the transit switch.
    await nbctl("lsp-add", "ts1", "vm1");
    const addresses = 'addresses="aa:aa:aa:00:00:01 169.254.100.2"';
    // Set the column directly, because `ovn-nbctl lsp-set-addresses` would reject these addresses.
    await nbctl("set", "Logical_Switch_Port", "vm1", addresses);
    await settled();
    expect(await remote()).toBeNull();
    await nbctl("lsp-del", "vm1");
    await settled();
    expect(await remote()).toBe(both);
    await nbctl("lsp-add", "ls1", "vm1", "--", "lsp-set-addresses", "vm1", "aa:aa:aa:00:00:01 169.254.100.2");
    await settled();
    expect(await remote()).toBe(both);
    await nbctl("lsp-add", "ts1", "vm2", "--", "lsp-set-addresses", "vm2", "aa:aa:aa:aa:aa:09");
    await settled();
    expect(await remote()).toBeNull();
    await az1.close();
    expect(await syncOnce(sandbox, "az1")).toEqual([]);
    await nbctl("remove", "NB_Global", ".", "options", "ic-port-address-check");
    expect(await syncOnce(sandbox, "az1")).not.toEqual([]);
    expect(await remote()).toBe(both);
  });
});
