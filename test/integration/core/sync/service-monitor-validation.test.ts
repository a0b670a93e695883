import { describe, expect, it } from "vitest";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";
import { startServiceMonitorZone } from "#test/harness/zones/service-monitor-zone";
import { syncOnce } from "#test/harness/zones/zones";

describe("service monitors requested by other zones", { timeout: 2 * WAIT_TIMEOUT_MS }, () => {
  it("must probe an address of the port from a remote address in strict mode", async () => {
    const { sandbox, az2, southbound, ask, monitored, settled, nbctl, warnings, dropped } =
      await startServiceMonitorZone();
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    await ask("az1", {}, { port: 81, ip: "10.0.2.9" }, { port: 82, ip: "fd00:2:0::5", src_ip: "fd00:1::1" });
    await ask(
      "az1",
      { port: 83, src_ip: "10.0.2.5" },
      { port: 84, src_ip: "[fd00:1::1]" },
      { port: 85, src_ip: "x" },
    );
    // If a service monitor cannot be validated because data is missing, the monitor is accepted.
    await ask("az1", { logical_port: "vm4", port: 86, ip: "10.0.2.77" });
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:82", "vm2:84", "vm4:86"]);
    expect(warnings("monitor-ip-port-mismatch")[0]).toBe(
      "service monitor of vm2 (10.0.2.9 port 81) requested by zone az1: 10.0.2.9 is not an address of vm2",
    );
    expect(warnings("monitor-source-not-remote").some((text) => text.includes("belongs to this zone"))).toBe(
      true,
    );
    expect([...dropped.counts].sort()).toEqual([
      ["monitor-ip-port-mismatch", 1],
      ["monitor-source-not-remote", 2],
    ]);

    // Add the monitor's source address to a local router and remove it again. Then do the same with an extra
    // address on the backend port.
    await nbctl("lr-add", "lr1");
    await nbctl("lrp-add", "lr1", "lr1-ls1", "0a:00:00:00:02:01", "10.0.1.1/24");
    await settled();
    expect(monitored()).toEqual(["vm2:82", "vm2:84"]);
    await nbctl("set", "Logical_Router_Port", "lr1-ls1", "networks=10.0.2.1/24");
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:82", "vm2:84", "vm4:86"]);
    const address = (mac: string[]) =>
      southbound((transaction, replica) => {
        for (const row of replica.table("Port_Binding"))
          if (row.logical_port === "vm2") transaction.update("Port_Binding", row._uuid, { mac });
      });
    await address(["0a:00:00:00:02:05 10.0.2.9"]);
    await settled();
    expect(monitored()).toEqual(["vm2:81", "vm4:86"]);
    await address(["0a:00:00:00:02:05 10.0.2.9", "unknown"]);
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:81", "vm2:82", "vm2:83", "vm2:84", "vm4:86"]);
    await az2.close();
    expect(await syncOnce(sandbox, "az2")).toEqual([]);
  });

  it("are rejected in strict mode if an address is not a plain IP address", async () => {
    const { ask, monitored, settled, nbctl } = await startServiceMonitorZone();
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    await ask("az1", {}, { port: 81, ip: "10.0.2.5/24" }, { port: 82, src_ip: "0a:00:00:00:00:01" });
    await settled();
    expect(monitored()).toEqual(["vm2:80"]);
  });

  it("lose unknown options when ic-strict is set", async () => {
    const { az2, ask, settled, nbctl, warnings } = await startServiceMonitorZone();
    const known = { interval: "5", timeout: "2", success_count: "3", failure_count: "4", "az-name": "az2" };
    await ask("az1", { options: new Map(Object.entries({ ...known, run: "me" })) });
    await ask("az1", { port: 81, options: new Map([["az-name", "az7"]]) });
    await settled();
    expect([...az2.view.sb.Service_Monitor].some(({ options }) => options.has("run"))).toBe(true);
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    await settled();
    expect(
      [...az2.view.sb.Service_Monitor].map(({ port, options }) => [port, Object.fromEntries(options)]).sort(),
    ).toEqual([
      [80, known],
      [81, {}],
    ]);
    expect(warnings("monitor-option-unknown")[0]).toMatch(/ignoring unknown options run/);
  });

  it("can be disabled for all zones or for specific zones", async () => {
    const { az2, southbound, ask, monitored, settled, nbctl, warnings, dropped } =
      await startServiceMonitorZone();
    await ask("az1", {});
    await ask("az3", {}, { port: 81 });
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:81"]);
    await nbctl("set", "NB_Global", ".", 'options:ic-svc-monitor-deny="az9, az3"');
    await settled();
    expect(monitored()).toEqual(["vm2:80"]);
    // If a zone's service monitors are denied, the zone receives no health status.
    await southbound((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.update("Service_Monitor", row._uuid, { status: "online" });
    });
    await settled();
    const status = () =>
      [...az2.view.icSb.Service_Monitor]
        .map((row) => `${row.source_availability_zone}:${row.port} ${row.status}`)
        .sort();
    expect(status()).toEqual(["az1:80 online", "az3:80 null", "az3:81 null"]);
    expect(dropped.counts.get("monitor-zone-denied")).toBe(2);
    await nbctl("set", "NB_Global", ".", "options:ic-svc-monitor-learn=FALSE");
    await settled();
    expect(monitored()).toEqual([]);
    expect(dropped.counts.get("monitor-learning-off")).toBe(3);
    await nbctl("remove", "NB_Global", ".", "options", "ic-svc-monitor-learn", "ic-svc-monitor-deny");
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:81"]);
    expect([...warnings("monitor-zone-denied"), ...warnings("monitor-learning-off")]).toEqual([]);
  });

  it("are limited per zone, and running monitors are kept", async () => {
    const { sandbox, az2, global, southbound, ask, monitored, settled, nbctl, warnings, dropped } =
      await startServiceMonitorZone();
    // Enable strict mode so that one of the service monitors below is rejected. A rejected monitor must not
    // count towards the limit.
    await nbctl("set", "NB_Global", ".", "options:ic-strict=true");
    await nbctl("set", "NB_Global", ".", "options:ic-max-svc-monitors=2");
    await ask("az1", { port: 90 }, { port: 91 });
    // A service monitor that cannot run does not count towards the limit.
    await ask("az3", { port: 10, logical_port: "vm9" }, { port: 11, ip: "10.0.2.9" }, { port: 95 });
    await settled();
    expect(monitored()).toEqual(["vm2:90", "vm2:91", "vm2:95"]);
    expect(warnings("too-many-monitors")).toEqual([]);
    await ask("az1", { port: 80 }, { port: 81 });
    await settled();
    expect(monitored()).toEqual(["vm2:90", "vm2:91", "vm2:95"]);
    expect([...new Set(warnings("too-many-monitors"))]).toEqual([
      "zone az1 requests 4 service monitors, but NB_Global.options:ic-max-svc-monitors is 2: ignoring the newest monitors",
    ]);
    expect(dropped.counts.get("too-many-monitors")).toBe(2);

    // After a service monitor is deleted, another service monitor can be accepted without exceeding the
    // limit.
    await global((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        if (row.port === 90) transaction.delete("Service_Monitor", row._uuid);
    });
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:91", "vm2:95"]);
    // Add service monitors until az3 reaches its limit. Then create port vm9, which is the backend of a
    // monitor that az3 requested earlier.
    await ask("az3", { port: 96 });
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:91", "vm2:95", "vm2:96"]);
    await southbound((transaction, replica) => {
      const [datapath] = [...replica.table("Datapath_Binding")];
      if (datapath === undefined) throw new Error("no datapath");
      const port = { logical_port: "vm9", datapath: datapath._uuid, tunnel_key: 9, up: true };
      transaction.insert("Port_Binding", port);
    });
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:91", "vm2:95", "vm2:96"]);
    await southbound((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        if (row.port === 95) transaction.delete("Service_Monitor", row._uuid);
    });
    await settled();
    expect(monitored()).toHaveLength(4);
    await nbctl("remove", "NB_Global", ".", "options", "ic-max-svc-monitors");
    await settled();
    expect(monitored()).toEqual(["vm2:80", "vm2:81", "vm2:91", "vm2:95", "vm2:96", "vm9:10"]);
    expect(dropped.counts.get("too-many-monitors")).toBe(0);

    // Service monitors that are running are kept after a failover.
    const before = monitored();
    await nbctl("set", "NB_Global", ".", "options:ic-max-svc-monitors=3");
    await settled();
    const some = monitored();
    expect(before.filter((monitor) => some.includes(monitor))).toHaveLength(6);
    await az2.close();
    expect(await syncOnce(sandbox, "az2")).toEqual([]);
  });

  it("for the same backend share one local monitor, in any order of creation and deletion", async () => {
    const { az2, global, ask, settled, southbound } = await startServiceMonitorZone();
    await ask("az1", { src_ip: "10.66.6.6" });
    await settled();
    await ask("az3", { src_ip: "10.77.7.7" });
    await settled();
    const sources = () => [...az2.view.sb.Service_Monitor].map((row) => row.src_ip);
    expect(sources()).toEqual(["10.66.6.6"]);
    await southbound((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        transaction.update("Service_Monitor", row._uuid, { status: "online" });
    });
    await settled();
    const answers = () =>
      [...az2.view.icSb.Service_Monitor].map((row) => `${row.source_availability_zone} ${row.status}`).sort();
    expect(answers()).toEqual(["az1 online", "az3 online"]);
    await global((transaction, replica) => {
      for (const row of replica.table("Service_Monitor"))
        if (row.source_availability_zone === "az1") transaction.delete("Service_Monitor", row._uuid);
    });
    await settled();
    expect(sources()).toEqual(["10.77.7.7"]);
    // In a single transaction, request two service monitors that differ only in their source address.
    await ask("az4", { port: 81, src_ip: "10.1.1.1" }, { port: 81, src_ip: "10.1.1.2" });
    await settled();
    expect(sources()).toHaveLength(2);
  });
});
