import { describe, expect, it } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { selectRows, startTwoZones } from "#test/harness/zones/zones";

describe("gateways", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("are advertised to the other zone and track their chassis", async () => {
    const { sandbox, settled, sbctl } = await startTwoZones();
    const remote = async () => {
      const chassis = await selectRows(sandbox, "az2.sb", "Chassis", "name,hostname,other_config,encaps");
      const encaps = await selectRows(sandbox, "az2.sb", "Encap", "_uuid,type,ip,options,chassis_name");
      const own = chassis.find(([name]) => name === "gw1");
      const chassisEncaps = encaps
        .filter(([, , , , name]) => name === "gw1")
        .map(([, type, ip, options]) => [type, ip, options])
        .sort();
      return own && { hostname: own[1], config: own[2], encaps: chassisEncaps };
    };
    expect(await remote()).toEqual({
      hostname: "",
      config: { "is-remote": "true" },
      encaps: [["geneve", "10.255.0.1", { csum: "true" }]],
    });

    const [gateway] = await selectRows(sandbox, "ic.sb", "Gateway", "name,_uuid");
    await sbctl("az2", "set", "Chassis", "gw1", "other_config:mine=1");
    await sbctl(
      "az1",
      "--",
      "--id=@e",
      "create",
      "Encap",
      "type=vxlan",
      "ip=10.255.0.1",
      "chassis_name=gw1",
      "--",
      "add",
      "Chassis",
      "gw1",
      "encaps",
      "@e",
    );
    await sbctl("az1", "set", "Chassis", "gw1", "hostname=host1");
    await settled();
    expect(await remote()).toEqual({
      hostname: "host1",
      config: { "is-remote": "true", mine: "1" },
      encaps: [
        ["geneve", "10.255.0.1", { csum: "true" }],
        ["vxlan", "10.255.0.1", {}],
      ],
    });
    const [encap] = await selectRows(sandbox, "az1.sb", "Encap", "type,_uuid,chassis_name").then((all) =>
      all.filter(([type, , name]) => type === "geneve" && name === "gw1"),
    );
    await sbctl("az1", "set", "Encap", String(encap?.[1]), "options:csum=false");
    await settled();
    expect((await remote())?.encaps).toContainEqual(["geneve", "10.255.0.1", { csum: "false" }]);
    expect((await selectRows(sandbox, "ic.sb", "Gateway", "name,_uuid"))[0]).toEqual(gateway);

    await sbctl("az1", "set", "Chassis", "gw1", "other_config:is-interconn=false");
    await settled();
    expect(await remote()).toBeUndefined();
    expect((await selectRows(sandbox, "ic.sb", "Gateway", "name")).flat()).toEqual(["gw2"]);
  });

  it("of other zones are recreated after a local deletion", async () => {
    const { sandbox, settled, sbctl } = await startTwoZones();
    await sbctl("az2", "chassis-del", "gw1");
    await settled();
    expect((await selectRows(sandbox, "az2.sb", "Chassis", "name")).flat()).toContain("gw1");
  });

  it("rejected by the server do not block other changes", async () => {
    const problems: string[] = [];
    const {
      sandbox,
      settled: _settled,
      sbctl,
      nbctl,
      az1,
    } = await startTwoZones({ onProblem: ({ item: unit, text }) => problems.push(`${unit.key}: ${text}`) });
    // A third zone's gateway already uses the encap address in IC-SB. The local zone has no tunnel to that
    // gateway, because a local chassis has the same address.
    await sbctl("az1", "chassis-add", "bad", "geneve", "10.255.0.99");
    await sandbox.run(
      "ovn-ic-sbctl",
      joinCtlCommands(
        "--id=@e create Encap type=geneve ip=10.255.0.99 gateway_name=foreign",
        "--id=@z create Availability_Zone name=az3",
        "create Gateway name=foreign availability_zone=@z encaps=@e",
      ),
    );
    await sbctl("az1", "set", "Chassis", "bad", "other_config:is-interconn=true");
    await az1.waitUntil(() => az1.scheduler.problems.length === 1, AbortSignal.timeout(WAIT_TIMEOUT_MS));
    // The problem is not reported again when the controller retries.
    const { refused } = az1.scheduler.counters;
    await az1.waitUntil(
      () => az1.scheduler.counters.refused >= refused + 2,
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
    expect(problems.map((text) => text.slice(0, text.indexOf("(")).trim()).sort()).toEqual([
      "bad: icSb: transaction failed at commit: constraint violation",
    ]);
    await nbctl("az1", "lr-route-add", "lr1", "172.16.0.0/16", "10.0.1.77");
    await sbctl(
      "az1",
      "chassis-add",
      "good",
      "geneve",
      "10.255.0.77",
      "--",
      "set",
      "Chassis",
      "good",
      "other_config:is-interconn=true",
    );
    const there = () =>
      az1.view.icSbIndexes.gatewayByName.has("good") &&
      [...az1.view.icSb.Route].some((route) => route.ip_prefix === "172.16.0.0/16");
    await az1.waitUntil(there, AbortSignal.timeout(WAIT_TIMEOUT_MS));

    await sandbox.run("ovn-ic-sbctl", ["destroy", "Gateway", "foreign"]);
    await az1.waitUntil(
      () => az1.settled && az1.view.icSbIndexes.gatewayByName.has("bad"),
      AbortSignal.timeout(WAIT_TIMEOUT_MS),
    );
    expect(az1.scheduler.problems).toEqual([]);
  });
});
