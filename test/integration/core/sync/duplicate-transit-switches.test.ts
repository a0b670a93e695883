/** When several local switches or routers map to one transit switch or router, CMS data must not be lost. */
import { describe, expect, it } from "vitest";
import type { Diagnostic } from "#core/model/diagnostics/diagnostic";
import { icNb } from "#core/schema/ic-nb";
import { planFullPass } from "#core/sync/plan/full-pass";
import { RECONCILERS } from "#core/sync/reconcilers/registry";
import { joinCtlCommands } from "#test/harness/command-line";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  addRouter,
  createTestController,
  selectRows,
  settle,
  startTestSandbox,
  startTwoZones,
  writeDatabase,
} from "#test/harness/zones/zones";

describe("multiple switches for one transit switch", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("keeps the switch with CMS ports regardless of creation order", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    const names = Array.from({ length: 6 }, (_, i) => `vpc${i}`);
    for (const [i, name] of names.entries()) {
      await nbctl(
        "az1",
        ...joinCtlCommands(
          `ls-add ${name}`,
          `lrp-add lr1 lr1-${name} aa:aa:aa:aa:bb:01 169.254.20${i}.1/24`,
          `lsp-add ${name} ${name}-lr1`,
          `lsp-set-type ${name}-lr1 router`,
          `lsp-set-addresses ${name}-lr1 router`,
          `lsp-set-options ${name}-lr1 router-port=lr1-${name}`,
        ),
      );
    }
    const existingSwitches = (await selectRows(sandbox, "az1.nb", "Logical_Switch", "name,_uuid")).filter(
      ([name]) => names.includes(String(name)),
    );
    for (const name of names) await sandbox.run("ovn-ic-nbctl", ["ts-add", name]);
    await settled();
    for (const [name, uuid] of existingSwitches)
      await nbctl("az1", "set", "Logical_Switch", String(uuid), `other_config:interconn-ts=${name}`);
    await settled();
    const left = await selectRows(sandbox, "az1.nb", "Logical_Switch", "name,_uuid,ports,other_config");
    expect(left.filter(([name]) => names.includes(String(name))).map(([name, uuid]) => [name, uuid])).toEqual(
      existingSwitches,
    );
    for (const [name, , , config] of left)
      if (names.includes(String(name))) expect(config).toHaveProperty("requested-tnl-key");
    const ports = await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port");
    expect(ports.flat()).toEqual(expect.arrayContaining(names.map((name) => `${name}-lr1`)));
  });

  it("keeps a second switch with CMS ports and warns", async () => {
    const warned: Diagnostic[] = [];
    const {
      sandbox,
      settled: began,
      nbctl,
      az1,
      az2,
    } = await startTwoZones({ warn: (diagnostic) => warned.push(diagnostic) });
    await nbctl(
      "az1",
      ...joinCtlCommands(
        "ls-add other",
        "lsp-add other vm1",
        "set Logical_Switch other other_config:interconn-ts=ts1",
      ),
    );
    await began();
    const left = await selectRows(sandbox, "az1.nb", "Logical_Switch", "name,_uuid");
    expect(left.map(([name]) => name)).toEqual(["ls1", "other", "ts1"]);
    const uuids = Object.fromEntries(left.map(([name, uuid]) => [String(name), String(uuid)]));
    const notes = warned.filter(({ reason }) => reason === "duplicate-transit-marker");
    expect(notes.map(({ subject }) => subject.name)).toContain("other");
    expect(notes[0]?.text).toContain(`Logical_Switch other (${uuids["other"]})`);
    expect(notes[0]?.text).toContain(`ts1 (${uuids["ts1"]}) both have interconn-ts=ts1`);
    // A duplicate logical switch is deleted only if no port is added to it concurrently.
    await az1.close();
    await nbctl(
      "az1",
      "ls-add",
      "spare",
      "--",
      "set",
      "Logical_Switch",
      "spare",
      "other_config:interconn-ts=ts1",
    );
    const observer = createTestController(sandbox, "az1", { readOnly: true });
    observer.start();
    await observer.waitUntil(() => observer.state === "standby", AbortSignal.timeout(WAIT_TIMEOUT_MS));
    const deletions = planFullPass(observer.view, RECONCILERS).flatMap(({ parts }) =>
      parts.flatMap(({ operations }) => operations.filter((operation) => operation.kind === "delete")),
    );
    expect(deletions.map(({ old, verify }) => [old.name, verify])).toEqual([["spare", ["ports"]]]);
    await observer.close();
    const again = createTestController(sandbox, "az1", { warn: (diagnostic) => warned.push(diagnostic) });
    again.start();
    const settled = () => settle(sandbox, again, az2);
    await settled();
    // The logical switch that has more ports represents the transit switch. The other logical switch is
    // reported as the duplicate.
    await nbctl("az1", "lsp-add", "other", "vm2");
    await settled();
    expect(warned.filter(({ reason }) => reason === "duplicate-transit-marker").at(-1)?.subject.name).toBe(
      "ts1",
    );
    const remote = await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name,_uuid");
    const [other] = await selectRows(sandbox, "az1.nb", "Logical_Switch", "name,ports").then((list) =>
      list.filter(([name]) => name === "other"),
    );
    expect(other?.[1]).toContain(remote.find(([name]) => name === "ts1-az2")?.[1]);
    await nbctl("az1", "lsp-del", "vm1");
    await nbctl("az1", "lsp-del", "vm2");
    await settled();
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat()).toEqual(["ls1", "ts1"]);
  });
});

describe("multiple routers for one transit router", { timeout: 3 * WAIT_TIMEOUT_MS }, () => {
  it("keeps the router with CMS ports", async () => {
    const sandbox = await startTestSandbox({ azs: ["az1"], schemas: writeNewestSchemas() });
    const az1 = createTestController(sandbox, "az1");
    az1.start();
    await addRouter(sandbox, "az1", 1);
    const names = Array.from({ length: 6 }, (_, i) => `tr${i}`);
    const nbctl = (...args: string[]) => sandbox.run("ovn-nbctl", args, "az1");
    for (const [i, name] of names.entries())
      await nbctl(
        "lr-add",
        name,
        "--",
        "lrp-add",
        name,
        `${name}-lan`,
        "aa:aa:aa:aa:cc:01",
        `10.77.${i}.1/24`,
      );
    const existingRouters = (await selectRows(sandbox, "az1.nb", "Logical_Router", "name,_uuid")).filter(
      ([name]) => names.includes(String(name)),
    );
    await writeDatabase(icNb, sandbox.icNb, (transaction) => {
      for (const name of names) transaction.insert("Transit_Router", { name });
    });
    await settle(sandbox, az1);
    for (const [name, uuid] of existingRouters)
      await nbctl("set", "Logical_Router", String(uuid), `options:interconn-tr=${name}`);
    await settle(sandbox, az1);
    const left = await selectRows(sandbox, "az1.nb", "Logical_Router", "name,_uuid,options");
    expect(left.filter(([name]) => names.includes(String(name))).map(([name, uuid]) => [name, uuid])).toEqual(
      existingRouters,
    );
    for (const [name, , options] of left)
      if (names.includes(String(name))) expect(options).toHaveProperty("requested-tnl-key");
  });
});
