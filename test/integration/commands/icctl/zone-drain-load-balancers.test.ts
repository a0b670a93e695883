// Drains a zone that has a load balancer's VIP or one of its backends.
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { selectRows, setGateway, startTwoZones } from "#test/harness/zones/zones";

const refusedWith = (text: string) => ({ status: 1, stderr: expect.stringContaining(text) });

test("a drain that cuts a load balancer off from a backend is refused, and degrades its zone if it is waived", async () => {
  const { sandbox, nbctl, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await nbctl(
    "az1",
    ...joinCtlCommands("lb-add shop 10.9.9.9:53 10.0.1.5:53,10.0.2.5:53 udp", "ls-lb-add ls1 shop"),
  );
  await settled();
  const drain = (...args: string[]) => runOvnIc(sandbox, "az", "drain", "--yes", ...args);
  expect(await drain("az2")).toMatchObject(
    refusedWith("shop loses requests to backend 10.0.2.5 in zone az2"),
  );
  expect(await drain("az1")).toMatchObject(refusedWith("shop loses replies from backend 10.0.2.5"));
  expect(await drain("az2", "--allow=IC0642:az1/lb=shop/requests/az2")).toMatchObject({ status: 0 });
  expect((await runOvnIc(sandbox, "status")).stdout).toContain("load balancer backends unreachable");
});

test("a drain that cuts a VIP off from a backend with a health check is refused", {
  timeout: INSTALL_TIMEOUT_MS,
}, async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoZones({}, { ovnRoot: ensureOvnRoot("sid") });
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await nbctl(
    "az2",
    "--wait=sb",
    "lsp-add",
    "ls1",
    "vm2",
    "--",
    "lsp-set-addresses",
    "vm2",
    "0a:00:00:00:02:05 10.0.2.5",
  );
  await sbctl("az2", ...joinCtlCommands("lsp-bind vm2 gw2", "set Port_Binding vm2 up=true"));
  await nbctl(
    "az1",
    ...joinCtlCommands(
      "lb-add shop 10.9.9.9:53 10.0.2.5:53 udp",
      "ls-lb-add ls1 shop",
      '--id=@check create Load_Balancer_Health_Check vip="10.9.9.9:53"',
      "set Load_Balancer shop health_check=@check ip_port_mappings:10.0.2.5=vm2:10.0.2.9:az2",
    ),
  );
  await settled();
  for (const [uuid] of await selectRows(sandbox, "az2.sb", "Service_Monitor", "_uuid"))
    await sbctl("az2", "set", "Service_Monitor", String(uuid), "status=online");
  await settled();
  expect(await runOvnIc(sandbox, "az", "drain", "--yes", "az2")).toMatchObject(
    refusedWith("shop loses requests to backend 10.0.2.5 in zone az2"),
  );
});
