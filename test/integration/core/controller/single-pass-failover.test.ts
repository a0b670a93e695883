import { expect, test } from "vitest";
import { portBindingReconciler } from "#core/sync/reconcilers/ports/port-bindings";
import { joinCtlCommands } from "#test/harness/command-line";
import { createTestController, selectRows, setGateway, startTwoZones } from "#test/harness/zones/zones";

test("a single pass that is not suspended leaves a gateway move to its scheduler", async () => {
  const { sandbox, az1, settled, sbctl } = await startTwoZones();
  await setGateway(sandbox, "az1", "gw1");
  await settled();
  await az1.close();
  const move = ["chassis-add gw9 geneve 10.255.0.9", "lsp-unbind cr-lr1-ts1", "lsp-bind cr-lr1-ts1 gw9"];
  await sbctl("az1", ...joinCtlCommands(...move));

  const pass = createTestController(sandbox, "az1", { mode: "once" });
  const listWriters = () =>
    pass.written
      .flatMap(({ database, parts }) => (database === "icSb" ? parts : []))
      .flatMap(({ item }) => (item.key === "ts1-az1" ? item.reconciler.name : []));
  pass.start();
  await pass.waitUntil(() => pass.settled && listWriters().length > 0);
  expect(await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port,gateway")).toContainEqual([
    "ts1-az1",
    "gw9",
  ]);
  expect(listWriters()).toEqual([portBindingReconciler.name]);
});
