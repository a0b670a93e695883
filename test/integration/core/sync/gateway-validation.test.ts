import { describe, expect, it } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import {
  createFakeRemoteZone,
  listRejectionReasons,
  listWarnings,
} from "#test/harness/zones/fake-remote-zone";
import { createTestController, selectRows, settle, startTwoZones } from "#test/harness/zones/zones";

/** Returns a zone's chassis and their encap IPs. */
async function listChassis(
  { sandbox }: Pick<Awaited<ReturnType<typeof startTwoZones>>, "sandbox">,
  zone: string,
): Promise<Record<string, string[]>> {
  const encaps = await selectRows(sandbox, `${zone}.sb`, "Encap", "chassis_name,ip");
  const all = await selectRows(sandbox, `${zone}.sb`, "Chassis", "name");
  return Object.fromEntries(
    all
      .flat()
      .map((name) => [String(name), encaps.filter(([owner]) => owner === name).map(([, ip]) => String(ip))]),
  );
}

const BASELINE_CHASSIS = { gw1: ["10.255.0.1"], gw2: ["10.255.0.2"] };

describe("gateways of other zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("with a loopback encap IP have a chassis unless ic-strict is set", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await az9.gateway("gw9", ["geneve", "127.0.0.9"]);
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, gw9: ["127.0.0.9"] });
    expect(listWarnings(zones.az1)).toEqual([]);
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-strict=true");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual(BASELINE_CHASSIS);
    await zones.nbctl("az1", "remove", "NB_Global", ".", "options", "ic-strict");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, gw9: ["127.0.0.9"] });
  });

  it("get no tunnel to an invalid or local address in strict mode", async () => {
    const zones = await startTwoZones();
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-strict=true");
    const az9 = await createFakeRemoteZone(zones.sandbox);
    for (const [ip, reason] of [
      ["127.0.0.1", "encap-ip-invalid"],
      ["::1", "encap-ip-invalid"],
      ["224.0.0.9", "encap-ip-invalid"],
      ["ff02::9", "encap-ip-invalid"],
      ["0.0.0.0", "encap-ip-invalid"],
      ["::", "encap-ip-invalid"],
      ["255.255.255.255", "encap-ip-invalid"],
      ["gw9.example", "encap-ip-invalid"],
      ["10.255.0.1", "encap-ip-taken"],
      ["010.255.000.001", "encap-ip-taken"],
      // Alternative notations for IPv4 addresses.
      ["::ffff:10.255.0.1", "encap-ip-taken"],
      ["0:0:0:0:0:FFFF:0AFF:0001", "encap-ip-taken"],
      ["::ffff:127.0.0.1", "encap-ip-invalid"],
      ["::127.0.0.1", "encap-ip-invalid"],
    ] as const) {
      // A gateway is accepted if at least one of its encaps is valid.
      await az9.gateway("gw8", ["stt", ip], ["geneve", "10.255.0.8"]);
      await az9.gateway("gw9", ["vxlan", ip]);
      await zones.settled();
      expect(await listChassis(zones, "az1"), ip).toEqual({ ...BASELINE_CHASSIS, gw8: ["10.255.0.8"] });
      expect(listRejectionReasons(zones.az1), ip).toEqual([reason, reason]);
      expect(listWarnings(zones.az1).sort(), ip).toEqual([
        expect.stringContaining(`Gateway gw8 of another zone: tunnel address ${ip} (stt) `),
        expect.stringContaining(`Gateway gw9 of another zone: tunnel address ${ip} (vxlan) `),
      ]);
      for (const name of ["gw8", "gw9"]) await az9.deleteRow("Gateway", "name", name);
    }
  });

  it("cannot claim another gateway's encap IP with a different notation in strict mode", async () => {
    const zones = await startTwoZones();
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-strict=true");
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await az9.gateway("gw9", ["geneve", "::ffff:10.255.0.2"]);
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual(BASELINE_CHASSIS);
    expect(listRejectionReasons(zones.az1)).toEqual(["encap-ip-taken"]);
    await az9.deleteRow("Gateway", "name", "gw2");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual(BASELINE_CHASSIS);
  });

  it("lose their tunnel in strict mode while a local chassis has its IP with another type", async () => {
    const zones = await startTwoZones();
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-strict=true");
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await az9.gateway("gw9", ["geneve", "10.255.0.9"]);
    await zones.settled();
    expect(await listChassis(zones, "az1")).toMatchObject({ gw9: ["10.255.0.9"] });
    await zones.sbctl("az1", "chassis-add", "host9", "vxlan", "10.255.0.9");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, host9: ["10.255.0.9"] });
    expect(listRejectionReasons(zones.az1)).toEqual(["encap-ip-taken"]);
    await zones.sbctl("az1", "chassis-del", "host9");
    await zones.nbctl("az1", "remove", "NB_Global", ".", "external_ids", "interconn-chassis-host9");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, gw9: ["10.255.0.9"] });
  });

  it("cannot take the name or address of a stopped chassis in strict mode until it is released", async () => {
    const zones = await startTwoZones();
    const { sandbox, nbctl, sbctl } = zones;
    const az9 = await createFakeRemoteZone(sandbox);
    await nbctl("az1", "set", "NB_Global", ".", "options:ic-strict=true");
    const startHypervisor = () => sbctl("az1", "chassis-add", "hv1", "geneve", "192.0.2.50");
    await startHypervisor();
    await zones.settled();

    // The claims arrive while both the hypervisor and the controller are restarting.
    await zones.az1.close();
    await sbctl("az1", "chassis-del", "hv1");
    await az9.gateway("gw9", ["geneve", "192.0.2.50"]);
    await az9.gateway("hv1", ["geneve", "192.0.2.51"]);
    const az1 = createTestController(sandbox, "az1");
    az1.start();
    const settled = () => settle(sandbox, az1, zones.az2);
    await settled();
    expect(await listChassis(zones, "az1")).toEqual(BASELINE_CHASSIS);
    expect(listRejectionReasons(az1)).toEqual(["chassis-reserved", "chassis-reserved"]);
    const release = "remove NB_Global . external_ids interconn-chassis-hv1";
    expect(listWarnings(az1)).toEqual(Array(2).fill(expect.stringContaining(`ovn-nbctl ${release}`)));
    await startHypervisor();

    await sbctl("az1", "chassis-del", "hv1");
    await settled();
    await nbctl("az1", ...release.split(" "));
    await settled();
    const moved = { gw9: ["192.0.2.50"], hv1: ["192.0.2.51"] };
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, ...moved });
    await nbctl("az1", "remove", "NB_Global", ".", "options", "ic-strict");
    await settled();
    expect(await nbctl("az1", "get", "NB_Global", ".", "external_ids")).not.toContain("interconn-chassis");
  });

  it("lose only the encap that conflicts with a local gateway, and regain it afterwards", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    // The filter prevents a local tunnel to the remote gateway. The remote gateway's address therefore
    // remains unused in SB.
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-encap-filter=10.255.0.2");
    await az9.gateway("gw9", ["geneve", "10.255.0.19"]);
    await zones.settled();
    await zones.sbctl(
      "az1",
      ...joinCtlCommands(
        "--id=@a create Encap type=geneve ip=10.255.0.3 chassis_name=gw3",
        "--id=@b create Encap type=geneve ip=10.255.0.19 chassis_name=gw3",
        "create Chassis name=gw3 encaps=@a,@b other_config:is-interconn=true",
      ),
    );
    await zones.settled();
    expect(await listChassis(zones, "az2")).toMatchObject({ gw3: ["10.255.0.3"], gw9: ["10.255.0.19"] });
    expect(listRejectionReasons(zones.az1)).toEqual(["encap-ip-taken", "encap-ip-taken"]);
    await az9.deleteRow("Gateway", "name", "gw9");
    await zones.settled();
    const { gw3 } = await listChassis(zones, "az2");
    expect(gw3?.sort()).toEqual(["10.255.0.19", "10.255.0.3"]);
  });

  it("get tunnels only within the allowed prefixes, if configured", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    await az9.gateway("gw9", ["geneve", "192.0.2.9"]);
    await zones.nbctl("az1", "set", "NB_Global", ".", 'options:ic-encap-filter="10.255.0.0/16,fd00::/8"');
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual(BASELINE_CHASSIS);
    expect(listRejectionReasons(zones.az1)).toEqual(["encap-filter ic-encap-filter"]);
    await zones.nbctl("az1", "remove", "NB_Global", ".", "options", "ic-encap-filter");
    await zones.settled();
    expect(await listChassis(zones, "az1")).toEqual({ ...BASELINE_CHASSIS, gw9: ["192.0.2.9"] });
  });

  it("are limited per zone, oldest first", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    const names = async () =>
      Object.keys(await listChassis(zones, "az1")).filter((name) => /gw[3-9]/.test(name));
    for (const n of [7, 5]) await az9.gateway(`gw${n}`, ["geneve", `10.255.0.${n}`]);
    await zones.settled();
    await zones.nbctl("az1", "set", "NB_Global", ".", "options:ic-max-gateways=2");
    for (const n of [4, 6]) await az9.gateway(`gw${n}`, ["geneve", `10.255.0.${n}`]);
    await zones.settled();
    expect((await names()).sort()).toEqual(["gw5", "gw7"]);
    expect(listRejectionReasons(zones.az1)).toEqual(Array(2).fill("too-many-gateways ic-max-gateways"));
    await zones.az1.close();
    const again = createTestController(zones.sandbox, "az1");
    again.start();
    await settle(zones.sandbox, again, zones.az2);
    expect((await names()).sort()).toEqual(["gw5", "gw7"]);
    await az9.deleteRow("Gateway", "name", "gw5");
    await settle(zones.sandbox, again, zones.az2);
    expect(await names()).toHaveLength(2);
    expect(await names()).toContain("gw7");
    // If a remote chassis is deleted manually, the controller either recreates that chassis or creates a
    // chassis for the next eligible gateway instead.
    await zones.sbctl("az1", "chassis-del", "gw7");
    await settle(zones.sandbox, again, zones.az2);
    expect(await names()).toHaveLength(2);
  });

  it("can bind only ports of their own zone", async () => {
    const zones = await startTwoZones();
    const az9 = await createFakeRemoteZone(zones.sandbox);
    const bound = async () =>
      (await selectRows(zones.sandbox, "az1.sb", "Port_Binding", "logical_port,chassis")).find(
        ([name]) => name === "ts1-az9",
      )?.[1];
    const uuids = await selectRows(zones.sandbox, "az1.sb", "Chassis", "name,_uuid");
    await az9.gateway("gw9", ["geneve", "10.255.0.9"]);
    await az9.port("ts1-az9", 9, { gateway: "gw9" });
    await zones.settled();
    expect(await bound()).toMatch(/-/);
    // Bind az9's port to a gateway of the local zone, and then to a gateway of a third zone.
    for (const gateway of ["gw1", "gw2"]) {
      await az9.sbctl("set", "Port_Binding", "ts1-az9", `gateway=${gateway}`);
      await zones.settled();
      expect(await bound(), gateway).toEqual([]);
      expect(listRejectionReasons(zones.az1)).toEqual(["gateway-zone-mismatch"]);
    }
    await az9.sbctl("set", "Port_Binding", "ts1-az9", "gateway=gw9");
    await zones.settled();
    expect(await bound()).toMatch(/-/);
    expect(uuids.map(([, uuid]) => uuid)).not.toContain(await bound());
  });
});
