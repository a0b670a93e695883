import { describe, expect, it } from "vitest";
import { getInitialPortKey } from "#core/sync/plan/index";
import { joinCtlCommands } from "#test/harness/command-line";
import { writeNewestSchemas } from "#test/harness/schemas/newest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { selectRows, setGateway, startTwoZones } from "#test/harness/zones/zones";

describe("ports on transit switches", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are advertised with address, router and gateway, and become remote ports in other zones", async () => {
    const { sandbox, settled, sbctl } = await startTwoZones();
    const [router] = await selectRows(sandbox, "az1.nb", "Logical_Router", "_uuid");
    const binding = async () => {
      const columns = "logical_port,transit_switch,address,gateway,tunnel_key,external_ids";
      return (await selectRows(sandbox, "ic.sb", "Port_Binding", columns)).find(
        ([name]) => name === "ts1-az1",
      );
    };
    const remote = async () => {
      const ports = await selectRows(sandbox, "az2.nb", "Logical_Switch_Port", "name,type,addresses,options");
      return ports.find(([name]) => name === "ts1-az1");
    };
    const address = "aa:aa:aa:aa:aa:01 169.254.100.1/24";
    const [, , , , key] = (await binding()) ?? [];
    expect(await binding()).toEqual(["ts1-az1", "ts1", address, "", key, { "router-id": router?.[0] }]);
    expect(await remote()).toEqual(["ts1-az1", "remote", address, { "requested-tnl-key": String(key) }]);

    await setGateway(sandbox, "az1", "gw1");
    await settled();
    expect((await binding())?.[3]).toBe("gw1");
    const chassis = await selectRows(sandbox, "az2.sb", "Chassis", "name,_uuid");
    const southbound = await selectRows(sandbox, "az2.sb", "Port_Binding", "logical_port,chassis");
    expect(southbound.find(([name]) => name === "ts1-az1")?.[1]).toBe(
      chassis.find(([name]) => name === "gw1")?.[1],
    );

    await sbctl("az1", "lsp-unbind", "cr-lr1-ts1");
    await settled();
    const unbound = await selectRows(sandbox, "az2.sb", "Port_Binding", "logical_port,chassis");
    expect(unbound.find(([name]) => name === "ts1-az1")?.[1]).toEqual([]);

    await sandbox.run("ovn-nbctl", ["lrp-del", "lr1-ts1", "--", "lsp-del", "ts1-az1"], "az1");
    await settled();
    expect(await binding()).toBeUndefined();
    expect(await remote()).toBeUndefined();
  });

  it("use their zone's encapsulation unless the CMS overrides it", async () => {
    const { sandbox, settled, sbctl, nbctl, az1 } = await startTwoZones(
      {},
      { schemas: writeNewestSchemas() },
    );
    await sbctl(
      "az1",
      ...joinCtlCommands(
        "--id=@e create Encap type=geneve ip=10.255.9.1 chassis_name=gw1",
        "add Chassis gw1 encaps @e",
      ),
    );
    await setGateway(sandbox, "az1", "gw1");
    await settled();
    const chosen = () => {
      const binding = az1.view.icSbIndexes.portByName.get("ts1-az1");
      return binding?.encap == null ? null : az1.view.icSb.Encap.get(binding.encap)?.ip;
    };
    const remote = async () => {
      const ports = await selectRows(sandbox, "az2.nb", "Logical_Switch_Port", "name,options,external_ids");
      const [, options, ids] = ports.find(([name]) => name === "ts1-az1") ?? [];
      return [JSON.stringify(options).match(/"requested-encap-ip":"([^"]*)"/)?.[1] ?? null, ids];
    };
    expect(chosen()).toBeNull();
    expect(await remote()).toEqual([null, {}]);

    const [uuid] = (await sbctl("az1", "--bare", "--columns=_uuid", "find", "Encap", "ip=10.255.9.1"))
      .trim()
      .split("\n");
    await sbctl("az1", "set", "Port_Binding", "cr-lr1-ts1", `encap=${uuid}`);
    await settled();
    expect(chosen()).toBe("10.255.9.1");
    expect(await remote()).toEqual(["10.255.9.1", { "ic-encap-ip": "10.255.9.1" }]);

    await nbctl("az2", "set", "Logical_Switch_Port", "ts1-az1", "options:requested-encap-ip=10.255.0.1");
    await settled();
    expect(await remote()).toEqual(["10.255.0.1", {}]);
    await nbctl("az2", "remove", "Logical_Switch_Port", "ts1-az1", "options", "requested-encap-ip");
    await settled();
    expect((await remote())[0]).toBe("10.255.9.1");

    await sbctl("az1", "clear", "Port_Binding", "cr-lr1-ts1", "encap");
    await settled();
    expect(chosen()).toBeNull();
    expect(await remote()).toEqual([null, {}]);
  });

  it("are restored after external deletion or modification", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    const remote = async () => {
      const ports = await selectRows(sandbox, "az2.nb", "Logical_Switch_Port", "name,type,addresses");
      return ports.find(([name]) => name === "ts1-az1");
    };
    const before = await remote();
    await nbctl("az2", "lsp-del", "ts1-az1");
    await settled();
    expect(await remote()).toEqual(before);
    await nbctl("az2", "lsp-set-addresses", "ts1-az1", "00:00:00:00:00:01");
    await settled();
    expect(await remote()).toEqual(before);
    await sandbox.run("ovn-ic-sbctl", ["--all", "destroy", "Port_Binding"]);
    await settled();
    expect(await remote()).toEqual(before);
  });

  it("are left unchanged if the controller does not manage them", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    await nbctl("az1", "lsp-add", "ts1", "other", "--", "lsp-set-type", "other", "localnet");
    await nbctl(
      "az2",
      "set",
      "Logical_Switch_Port",
      "ts1-az1",
      "options:mine=1",
      "options:requested-chassis=nowhere",
    );
    await nbctl("az1", "set", "Logical_Switch", "ts1", "other_config:mine=1");
    await settled();
    const ports = await selectRows(sandbox, "az2.nb", "Logical_Switch_Port", "name,options");
    expect(ports.find(([name]) => name === "ts1-az1")?.[1]).toMatchObject({
      mine: "1",
      "requested-chassis": "nowhere",
    });
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch_Port", "name")).flat()).toContain("other");
    const bindings = await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port");
    expect(bindings.flat()).toEqual(["ts1-az1", "ts1-az2"]);
    await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts1"]);
    await settled();
    expect((await selectRows(sandbox, "az1.nb", "Logical_Switch", "name")).flat()).toEqual(["ls1"]);
    expect(await selectRows(sandbox, "ic.sb", "Datapath_Binding", "transit_switch")).toEqual([]);
  });

  it("get the tunnel keys that follow from their names", async () => {
    const { sandbox, settled, nbctl } = await startTwoZones();
    for (const name of ["b", "c"]) {
      await nbctl("az1", "lrp-add", "lr1", `lr1-${name}`, "aa:aa:aa:aa:bb:01", "169.254.100.77/24");
      await nbctl(
        "az1",
        "lsp-add",
        "ts1",
        name,
        "--",
        "lsp-set-type",
        name,
        "router",
        "--",
        "lsp-set-options",
        name,
        `router-port=lr1-${name}`,
      );
    }
    await settled();
    const rows = await selectRows(sandbox, "ic.sb", "Port_Binding", "logical_port,tunnel_key");
    expect(rows).toHaveLength(4);
    for (const [name, key] of rows) expect(Number(key)).toBe(getInitialPortKey("ts1", String(name)));
  });
});
