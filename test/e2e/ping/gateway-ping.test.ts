/**
 * `gateway ping` on gw1, with real packets. `npm run test:long` runs every scenario on both OVN releases.
 *
 *     vm1 -- gw1 ==(ts1)== gw2 -- vm2
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import type { PingReport } from "#ping/report";
import type { Sandbox } from "#sandbox/index";
import { connectRouter } from "#sandbox/layouts/commands";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { PingWatcher } from "#test/harness/ping/ping-watcher";
import { installProgram, programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { runOrThrow } from "#test/harness/programs/process";
import { waitUntil } from "#test/harness/wait";
import type { Chassis } from "../chassis.ts";
import type { Namespace } from "../namespaces.ts";
import { requireNetworking } from "../namespaces.ts";
import { addTopology, isReachable, startControllers, startDataplaneZones, waitForFlows } from "../zones.ts";

const RUNS_ALL_SCENARIOS = process.env.OVSDB_TEST_ALL_PINGS !== undefined;
const RELEASES: readonly OvnRelease[] = ["23.03.1", "sid"];
const FIREWALL_HINT = "UDP port 6081 is open in both directions between 192.168.100.1 and 192.168.100.2";

describe.each(RELEASES)("gateway ping on OVN %s", (release) => {
  const cleanUps: (() => unknown)[] = [];
  let sandbox: Sandbox;
  let underlay: Namespace;
  let gw1: Chassis;
  let gw2: Chassis;
  let vm1: Namespace;
  let env: NodeJS.ProcessEnv;

  /** Defines a scenario. `npm run test:all` runs the scenario only on `quickRelease`. */
  function scenario(title: string, quickRelease: OvnRelease | null, run: () => Promise<void>): void {
    if (RUNS_ALL_SCENARIOS || quickRelease === release) it(title, run);
  }

  const pingCommand = (...args: string[]) =>
    gw1.namespace.inside([...programCommand("ovn-icctl"), "gateway", "ping", ...args]);
  const runPing = (...args: string[]) => runProgram(pingCommand(...args), env);
  const listProbeFlows = async () =>
    (await runOrThrow(["ovs-ofctl", "dump-flows", "br-int", "table=0"], env)).match(/.*hard_timeout.*/g) ??
    [];
  const waitForProbeFlows = () =>
    waitUntil(async () => (await listProbeFlows()).length > 0, "the flows exist");
  const waitForTenantTraffic = () => waitUntil(() => isReachable(vm1, "10.0.2.10"), "vm1 reaches vm2");

  async function runPingJson(...args: string[]): Promise<PingReport & { status: number | null }> {
    const { stdout, status } = await runPing("--json", ...args);
    return { ...(parseJsonOutput(stdout) as PingReport), status };
  }

  async function startWatcher(): Promise<PingWatcher> {
    const watcher = await PingWatcher.start(gw1, sandbox.icSb);
    onTestFinished(() => watcher.stop());
    return watcher;
  }

  /** Changes a zone's NB until the test ends. */
  async function changeNb(zone: string, change: readonly string[], undo: readonly string[]): Promise<void> {
    const run = (commands: readonly string[]) =>
      sandbox.run("ovn-nbctl", ["--wait=hv", "--", ...joinCtlCommands(...commands)], zone);
    await run(change);
    onTestFinished(async () => void (await run(undo)));
  }

  /** Changes an `external_ids` key of gw1 until the test ends. */
  async function changeSetting(key: string, value: string, original: string): Promise<void> {
    await gw1.vsctl("set", "Open_vSwitch", ".", `external_ids:${key}="${value}"`);
    onTestFinished(async () => {
      await gw1.vsctl("set", "Open_vSwitch", ".", `external_ids:${key}="${original}"`);
      await waitForTenantTraffic();
    });
  }

  /** Drops the Geneve packets that match an nftables expression until the test ends. */
  async function dropGeneve(match: string): Promise<void> {
    const chain = "add chain bridge test forward { type filter hook forward priority 0; }";
    await underlay.run(
      "nft",
      `add table bridge test; ${chain}; add rule bridge test forward udp dport 6081 ${match} drop`,
    );
    onTestFinished(async () => void (await underlay.run("nft", "delete table bridge test")));
  }

  /** Runs `work` while vm1 runs one `ping` per argument list. Fails if a tenant packet is lost. */
  async function runWithTenantPings<T>(pings: readonly string[][], work: () => Promise<T>): Promise<T> {
    let isRunning = true;
    const tenants = pings.map(async (args) => {
      while (isRunning) {
        // With a deadline, ping keeps sending until 50 replies have arrived. A loss skips a sequence number.
        const output = await vm1.run("ping", "-n", "-c50", `-i${0.005 * pings.length}`, "-w30", ...args);
        for (let i = 1; i <= 50; i++) expect(output).toContain(`icmp_seq=${i} ttl`);
      }
    });
    const finished = work().finally(() => {
      isRunning = false;
    });
    return (await Promise.all([finished, ...tenants]))[0];
  }

  beforeAll(async () => {
    await requireNetworking();
    const options = { ovnRoot: ensureOvnRoot(release) };
    const places = [
      ["gw1", "az1", true],
      ["gw2", "az2", true],
    ] as const;
    const zones = await startDataplaneZones(places, (remove) => cleanUps.unshift(remove), options);
    ({ sandbox, underlay } = zones);
    [gw1, gw2] = [...zones.chassis.values()] as [Chassis, Chassis];
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts1"]);
    for (const n of [1, 2]) {
      await addTopology(sandbox, n, [`gw${n}`]);
      const network = `"fd00:100::${n}/64"`;
      await sandbox.run(
        "ovn-nbctl",
        ["add", "Logical_Router_Port", `lr${n}-ts1`, "networks", network],
        `az${n}`,
      );
    }
    vm1 = await gw1.addVm("vm1", "aa:aa:aa:aa:01:10", "10.0.1.10", "10.0.1.1");
    const vm2 = await gw2.addVm("vm2", "aa:aa:aa:aa:02:10", "10.0.2.10", "10.0.2.1");
    cleanUps.unshift(() => Promise.all([vm1.remove(), vm2.remove()]));
    await startControllers(sandbox);
    await waitForFlows(sandbox, [gw1, gw2]);
    await waitForTenantTraffic();
    env = { ...gw1.env, OVN_IC_SB_DB: sandbox.icSb };
  }, INSTALL_TIMEOUT_MS);

  afterAll(async () => {
    for (const remove of cleanUps) await remove();
  });

  it("reports a working tunnel as healthy for IPv4 and IPv6, and removes its flows", async () => {
    const { stdout, stderr, status } = await runPing("--zone=az2");
    expect(stdout.split("\n")).toEqual([
      "Both paths from gw1 are healthy.",
      "",
      "ZONE  GATEWAY  ENDPOINT       FROM     TO             SENT  RECEIVED  VERDICT",
      "az2   gw2      192.168.100.2  lr1-ts1  169.254.100.2  5     5         healthy",
      "az2   gw2      192.168.100.2  lr1-ts1  fd00:100::2    5     5         healthy",
      "",
      "Not tested: large packets from ports without gateway_mtu. Use --mtu.",
      "Not tested: routes, policies, NAT and transit routers. Run `ovn-icctl doctor`.",
      "",
    ]);
    expect({ stderr, status }).toEqual({ stderr: "", status: 0 });
    expect(await listProbeFlows()).toEqual([]);
  });

  scenario("prefers --chassis to system-id-override, and that to system-id", "23.03.1", async () => {
    const directory = createTempDirectory();
    const setOverride = (name: string) => writeFileSync(join(directory, "system-id-override"), `${name}\n`);
    const ownEnv = { ...env, OVN_SYSCONFDIR: directory };
    const ping = (...args: string[]) => runProgram(pingCommand(...args), ownEnv);
    const restartController = async (systemId: string, variables: NodeJS.ProcessEnv) => {
      await gw1.killController();
      await gw1.vsctl("set", "Open_vSwitch", ".", `external_ids:system-id=${systemId}`);
      gw1.startController(variables);
      // Only a running ovn-controller with the name gw1 completes this wait.
      await sandbox.run("ovn-nbctl", ["--timeout=30", "--wait=hv", "sync"], "az1");
      await waitForTenantTraffic();
    };
    setOverride("gw1");
    onTestFinished(() => restartController("gw1", {}));
    await restartController("other", { OVN_SYSCONFDIR: directory });
    expect(await sandbox.run("ovn-sbctl", ["find", "Chassis", "name=other"], "az1")).toBe("");
    expect(await ping()).toMatchObject({ status: 0 });
    const watcher = await PingWatcher.start({ env: ownEnv }, sandbox.icSb);
    await watcher.waitForStates("probing", { gw2: "up" }).finally(() => watcher.stop());

    setOverride("stale");
    expect(await ping()).toMatchObject({ status: 1, stderr: expect.stringMatching(/stale.*--chassis/s) });
    expect(await ping("--chassis=gw1")).toMatchObject({ status: 0 });
    setOverride("");
    expect(await ping()).toMatchObject({ status: 1, stderr: expect.stringContaining("chassis other") });
  });

  for (const [direction, match, quickRelease] of [
    ["outbound", "ip saddr 192.168.100.1", null],
    ["inbound", "ip saddr 192.168.100.2", "23.03.1"],
  ] as const)
    scenario(
      `names the UDP port and both addresses if ${direction} Geneve is blocked`,
      quickRelease,
      async () => {
        await dropGeneve(match);
        const failed = { verdict: "failed", sent: 5, received: 0 };
        const report = await runPingJson();
        expect(report).toMatchObject({ status: 2, verdict: "failed", paths: [failed, failed] });
        expect(report.paths[0]?.hints[0]).toContain(FIREWALL_HINT);
        expect(report.paths[0]?.reason).toBe("no reply (source address 192.168.100.1; IPsec not configured)");
      },
    );

  // Newer releases always send from ovn-encap-ip.
  if (release === "23.03.1")
    it("names the source address of a route that does not select ovn-encap-ip", async () => {
      await gw1.namespace.ip("addr add 192.168.100.101/24 dev br-phys");
      await changeSetting("ovn-encap-ip", "192.168.100.101", "192.168.100.1");
      await waitUntil(
        async () => (await gw2.vsctl("show")).includes("192.168.100.101"),
        "gw2 uses the address",
      );
      await waitUntil(async () => !(await isReachable(vm1, "10.0.2.10")), "tenant traffic is lost");
      const watcher = await startWatcher();
      const failed = {
        host: { route: { state: "present", source: "192.168.100.1" } },
        hints: [
          expect.stringContaining("source address 192.168.100.1,"),
          expect.stringContaining("ovn-set-local-ip=true"),
        ],
      };
      expect(await runPingJson()).toMatchObject({ status: 2, paths: [failed, failed] });
      await watcher.waitForStates("probing", { gw2: "down" });
      await watcher.waitForLog("is down: no reply (source address 192.168.100.1;");
    });

  scenario("reports a missing route to the remote gateway", null, async () => {
    const watcher = await startWatcher();
    await watcher.waitForStates("probing", { gw2: "up" });
    await gw1.namespace.ip("route del 192.168.100.0/24");
    onTestFinished(async () => {
      await gw1.namespace.ip("route add 192.168.100.0/24 dev br-phys");
      await waitForTenantTraffic();
    });
    await watcher.waitForStates("probing", { gw2: "down" });
    await watcher.waitForLog("is down: no reply (no route to 192.168.100.2;");
    const failed = { hints: ["add a route to 192.168.100.2 on gw1"] };
    expect(await runPingJson()).toMatchObject({ status: 2, paths: [failed, failed] });
  });

  // OVN 23.03 never tracks connections on a router's switch port.
  if (release !== "23.03.1")
    describe("behind a stateful ACL that allows only outbound connections", () => {
      beforeEach(() =>
        changeNb(
          "az1",
          [
            "acl-add ts1 from-lport 10 ip allow-related",
            "acl-add ts1 to-lport 10 ip drop",
            "set Logical_Switch_Port ts1-az1 options:enable_router_port_acl=true",
          ],
          ["acl-del ts1", "remove Logical_Switch_Port ts1-az1 options enable_router_port_acl"],
        ),
      );

      it("is healthy until the underlay is cut, also with --watch", async () => {
        await waitForTenantTraffic();
        const watcher = await startWatcher();
        expect(await runPingJson()).toMatchObject({ status: 0, verdict: "healthy" });
        await watcher.waitForStates("probing", { gw2: "up" });
        // The default zone belongs to the host, and is printed without a number.
        const connections = await runOrThrow(["ovs-appctl", "dpctl/dump-conntrack"], env);
        for (const line of connections.trim().split("\n")) expect(line).toContain("zone=");
        await dropGeneve("");
        expect(await runPingJson()).toMatchObject({ status: 2, verdict: "failed" });
        await watcher.waitForStates("probing", { gw2: "down" });
      });

      scenario("sends no IPv4 request if another ACL drops it", null, async () => {
        await changeNb("az1", ["acl-add ts1 from-lport 20 icmp4 drop"], ["acl-del ts1"]);
        expect((await runPingJson()).paths).toMatchObject([
          { verdict: "unknown", sent: 0 },
          { verdict: "healthy" },
        ]);
      });

      scenario("accepts the ICMP errors of path MTU discovery", null, async () => {
        await changeNb(
          "az2",
          ["set Logical_Router_Port lr2-ts1 options:gateway_mtu=1300"],
          ["remove Logical_Router_Port lr2-ts1 options gateway_mtu"],
        );
        const healthy = { verdict: "healthy", pathMtu: 1300, answeredSize: 1442 };
        expect((await runPingJson("--mtu")).paths).toMatchObject([healthy, healthy]);
      });
    });

  scenario("runs next to a watcher, whose flows drop no tenant packet", "23.03.1", async () => {
    // With SNAT and this TOS byte, the replies to the tenant match the watcher's flow.
    await changeNb("az1", ["lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"], ["lr-nat-del lr1"]);
    await waitUntil(() => isReachable(vm1, "169.254.100.2"), "vm1 reaches the remote router");
    const watcher = await startWatcher();
    await watcher.waitForStates("probing", { gw2: "up" });
    const report = await runWithTenantPings([["-Q12", "169.254.100.2"]], () => runPingJson());
    expect(report.verdict).toBe("healthy");
    expect(await watcher.countProbes("received")).toBeLessThanOrEqual(await watcher.countProbes("sent"));
  });

  scenario("reports the loss of every third packet as degraded", null, async () => {
    await dropGeneve("ip saddr 192.168.100.1 numgen inc mod 3 == 0");
    expect(await runPingJson()).toMatchObject({ status: 2, verdict: "degraded" });
  });

  scenario(
    "suggests gateway_mtu 1342 for an underlay MTU of 1400, which --watch also detects",
    "sid",
    async () => {
      await changeNb(
        "az1",
        ["set Logical_Router_Port lr1-ts1 options:gateway_mtu=1442"],
        ["remove Logical_Router_Port lr1-ts1 options gateway_mtu"],
      );
      expect(await runPing()).toMatchObject({ status: 0, stdout: expect.not.stringMatching(/mtu/i) });
      await underlay.ip("link set gw2 mtu 1400");
      onTestFinished(() => underlay.ip("link set gw2 mtu 1500"));
      const watcher = await startWatcher();
      const degraded = { verdict: "degraded", received: 5, pathMtu: 1342, gatewayMtu: 1442 };
      const report = await runPingJson();
      expect(report).toMatchObject({ status: 2, paths: [degraded, degraded] });
      expect(report.paths[0]?.hints[0]).toContain(
        "ovn-nbctl set Logical_Router_Port lr1-ts1 options:gateway_mtu=1342",
      );
      await watcher.waitForLog("is degraded: packets of the size of gateway_mtu");
      expect(await watcher.scrape()).toMatch(/drops_large_packets\{.*\} 1/);
      await underlay.ip("link set gw2 mtu 1500");
      await watcher.waitForLog(/is degraded.*is up/s);
    },
  );

  scenario("stays degraded until the remote port has the small gateway_mtu too", "23.03.1", async () => {
    const setMtu = (n: number) =>
      changeNb(
        `az${n}`,
        [`set Logical_Router_Port lr${n}-ts1 options:gateway_mtu=1342`],
        [`remove Logical_Router_Port lr${n}-ts1 options gateway_mtu`],
      );
    const az2 = sandbox.azs.get("az2");
    const zoneOption = `--az=az2,nb=${az2?.nb},sb=${az2?.sb}`;
    await underlay.ip("link set gw2 mtu 1400");
    onTestFinished(() => underlay.ip("link set gw2 mtu 1500"));
    await setMtu(1);
    const report = await runPingJson(zoneOption);
    const degraded = { verdict: "degraded", pathMtu: 1342, gatewayMtu: 1342, remoteGatewayMtu: null };
    expect(report).toMatchObject({ status: 2, paths: [degraded, degraded] });
    expect(report.paths[0]?.hints[0]).toContain("Logical_Router_Port lr2-ts1 options:gateway_mtu=1342");
    await setMtu(2);
    expect(await runPingJson(zoneOption)).toMatchObject({ status: 0, verdict: "healthy" });
    const unread = await runPingJson("--az=az2,nb=unix:/nonexistent/nb.sock,sb=unix:/nonexistent/sb.sock");
    expect([unread.status, unread.paths[0]?.remoteGatewayMtu]).toEqual([0, undefined]);
  });

  scenario("accepts a smaller remote gateway_mtu only while its ICMP errors arrive", null, async () => {
    for (const [n, mtu] of [
      [1, 1442],
      [2, 1300],
    ])
      await changeNb(
        `az${n}`,
        [`set Logical_Router_Port lr${n}-ts1 options:gateway_mtu=${mtu}`],
        [`remove Logical_Router_Port lr${n}-ts1 options gateway_mtu`],
      );
    const watcher = await startWatcher();
    expect(await runPingJson()).toMatchObject({ status: 0, paths: [{ pathMtu: 1300 }, { pathMtu: 1300 }] });
    expect(watcher.log).not.toContain("is degraded");
    await changeNb(
      "az1",
      ["acl-add ts1 to-lport 100 'icmp4.type == 3 || icmp6.type == 2' drop"],
      ["acl-del ts1"],
    );
    await watcher.waitForLog("is degraded");
  });

  scenario(
    "exits 0 if BFD to another gateway is down, and 2 if BFD to the only hypervisor is down",
    "23.03.1",
    async () => {
      await sandbox.run("ovn-sbctl", ["chassis-add", "gw9", "geneve", "192.168.100.9"], "az1");
      onTestFinished(async () => void (await sandbox.run("ovn-sbctl", ["chassis-del", "gw9"], "az1")));
      await changeNb(
        "az1",
        [
          "lr-add lr9",
          "lrp-add lr9 lrp9 aa:aa:aa:aa:09:01 10.0.9.1/24",
          "ls-add ls9",
          "lsp-add ls9 lsp9",
          "set Logical_Switch_Port lsp9 type=router options:router-port=lrp9",
          "lrp-set-gateway-chassis lrp9 gw1 2",
          "lrp-set-gateway-chassis lrp9 gw9 1",
        ],
        ["lr-del lr9", "ls-del ls9"],
      );
      await waitUntil(
        async () => (await gw1.vsctl("find", "Interface", "bfd_status:state=down")) !== "",
        "BFD has started",
      );
      const { stdout, status } = await runPing();
      expect(stdout).toContain("BFD sessions that are down: gw9 (192.168.100.9).");
      expect(status).toBe(0);
      // A router port puts that chassis in ref_chassis, but does not make it a hypervisor.
      await changeNb(
        "az1",
        [
          "lr-add lr8",
          "set Logical_Router lr8 options:chassis=gw9",
          "lrp-add lr8 lrp8 aa:aa:aa:aa:09:02 10.0.9.2/24",
          "lsp-add ls9 lsp8",
          "set Logical_Switch_Port lsp8 type=router options:router-port=lrp8",
        ],
        ["lr-del lr8"],
      );
      await sandbox.run("ovn-sbctl", ["lsp-bind", "lsp8", "gw9"], "az1");
      const findReferences = () =>
        sandbox.run(
          "ovn-sbctl",
          ["--bare", "--columns=ref_chassis", "list", "HA_Chassis_Group", "lrp9"],
          "az1",
        );
      const gw9 = (await sandbox.run("ovn-sbctl", ["get", "Chassis", "gw9", "_uuid"], "az1")).trim();
      await waitUntil(async () => (await findReferences()).includes(gw9), "ref_chassis lists gw9");
      expect(await runPingJson()).toMatchObject({ status: 0, hypervisorSessions: { sessions: 0, up: 0 } });
      // A VM behind the router makes that chassis the gateway's only hypervisor.
      await changeNb("az1", ["lsp-add ls9 vm9"], ["lsp-del vm9"]);
      await sandbox.run(
        "ovn-sbctl",
        ["lsp-bind", "vm9", "gw9", "--", "set", "Port_Binding", "vm9", "up=true"],
        "az1",
      );
      await sandbox.run("ovn-nbctl", ["--wait=sb", "sync"], "az1");
      expect(await runPingJson()).toMatchObject({ status: 2, hypervisorSessions: { sessions: 1, up: 0 } });
    },
  );

  scenario("measures 1442 bytes on an underlay MTU of 1500", null, async () => {
    const healthy = { verdict: "healthy", pathMtu: 1442, gatewayMtu: null };
    expect(await runPingJson("--mtu")).toMatchObject({ status: 0, paths: [healthy, healthy] });
  });

  for (const [title, acls, verdict, answeredSize] of [
    ["answers larger packets with ICMP errors", [], "healthy", 1442],
    [
      "sends ICMP errors that an ACL drops",
      ["acl-add ts1 to-lport 100 'icmp4.type == 3 || icmp6.type == 2' drop"],
      "degraded",
      1300,
    ],
  ] as const)
    scenario(`is ${verdict} if a remote port with gateway_mtu 1300 ${title}`, null, async () => {
      await changeNb(
        "az2",
        ["set Logical_Router_Port lr2-ts1 options:gateway_mtu=1300"],
        ["remove Logical_Router_Port lr2-ts1 options gateway_mtu"],
      );
      if (acls.length > 0) await changeNb("az1", acls, ["acl-del ts1"]);
      const path = { verdict, pathMtu: 1300, answeredSize };
      expect(await runPingJson("--mtu")).toMatchObject({ verdict, paths: [path, path] });
    });

  scenario("fails if the remote ovs-vswitchd is stopped", null, async () => {
    gw2.signal("SIGSTOP");
    onTestFinished(async () => {
      gw2.signal("SIGCONT");
      await waitForTenantTraffic();
    });
    const { stdout, status } = await runPing();
    expect(stdout).toContain("2 of 2 paths from gw1 failed.");
    expect(stdout).toContain("check that gw2 has the address 192.168.100.2, and runs ovs-vswitchd");
    expect(status).toBe(2);
  });

  scenario("names ovn-encap-ip if the address does not belong to the host", null, async () => {
    await changeSetting("ovn-encap-ip", "192.168.100.99", "192.168.100.1");
    await waitUntil(async () => (await gw2.vsctl("show")).includes("192.168.100.99"), "gw2 uses the address");
    const report = await runPingJson();
    expect(report).toMatchObject({ status: 2, verdict: "failed" });
    expect(report.paths[0]?.hints[0]).toBe(
      "check external_ids:ovn-encap-ip on gw1: 192.168.100.99 is not an address of this host",
    );
  });

  scenario("reports a missing tunnel port if the transport zones differ", null, async () => {
    await changeSetting("ovn-transport-zones", "other", "");
    await waitUntil(async () => !(await gw1.vsctl("show")).includes("geneve"), "gw1 removes the tunnel");
    const failed = { verdict: "failed", sent: 0, reason: "no tunnel port to gw2" };
    expect(await runPingJson()).toMatchObject({ status: 2, paths: [failed, failed] });
  });

  scenario("does not blame the firewall if a remote policy drops only IPv4", null, async () => {
    await changeNb("az2", ["lr-policy-add lr2 100 icmp4 drop"], ["lr-policy-del lr2"]);
    const report = await runPingJson();
    expect(report).toMatchObject({ status: 2, paths: [{ verdict: "failed" }, { verdict: "healthy" }] });
    expect(report.paths[0]?.hints.join()).toMatch(/^the tunnel works for other addresses; .* policy/);
    expect(report.paths[0]?.hints.join()).not.toContain("UDP");
  });

  scenario(
    "sends nothing and reports unknown if the request would not enter the tunnel",
    "23.03.1",
    async () => {
      await changeNb("az1", ["acl-add ts1 from-lport 100 ip drop"], ["acl-del ts1"]);
      const unknown = { verdict: "unknown", sent: 0, received: null };
      expect(await runPingJson()).toMatchObject({ status: 1, paths: [unknown, unknown] });
    },
  );

  scenario(
    "counts only its own replies beside other pings and SNAT traffic, and drops no tenant packet",
    null,
    async () => {
      await changeNb("az1", ["lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"], ["lr-nat-del lr1"]);
      // After SNAT, a tenant's ping to the remote router has the same addresses as the command's requests.
      await waitUntil(() => isReachable(vm1, "169.254.100.2"), "vm1 reaches the remote router");
      const reports = await runWithTenantPings([["169.254.100.2"], ["10.0.2.10"]], () =>
        Promise.all([runPingJson(), runPingJson(), runPingJson()]),
      );
      for (const report of reports)
        expect(report).toMatchObject({ status: 0, paths: [{ received: 5 }, { received: 5 }] });
    },
  );

  scenario("counts only its own replies and drops nothing if a tenant uses its DSCP", null, async () => {
    await changeNb("az1", ["lr-nat-add lr1 snat 169.254.100.1 10.0.1.0/24"], ["lr-nat-del lr1"]);
    await waitUntil(() => isReachable(vm1, "169.254.100.2"), "vm1 reaches the remote router");
    const report = await runWithTenantPings([["-Q12", "169.254.100.2"]], runPingJson);
    expect(report).toMatchObject({ status: 0, paths: [{ received: 5 }, { received: 5 }] });
  });

  scenario("reports unknown if replies are missing and its flows were removed", null, async () => {
    await dropGeneve("");
    let isRunning = true;
    const report = runPingJson().finally(() => {
      isRunning = false;
    });
    while (isRunning)
      for (const protocol of ["icmp", "icmp6"])
        await gw1.ofctl("del-flows", "br-int", `table=0,${protocol},ip_dscp=3`);
    const unknown = { verdict: "unknown", sent: 5, received: null };
    expect(await report).toMatchObject({ status: 1, paths: [unknown, unknown] });
  });

  scenario(
    "names the missing IC-SB binding of a router that is pinned with options:chassis",
    null,
    async () => {
      onTestFinished(waitForTenantTraffic);
      await changeNb(
        "az1",
        ["lrp-del-gateway-chassis lr1-ts1 gw1", "set Logical_Router lr1 options:chassis=gw1"],
        ["remove Logical_Router lr1 options chassis", "lrp-set-gateway-chassis lr1-ts1 gw1"],
      );
      await sandbox.run("ovn-sbctl", ["wait-until", "Port_Binding", "lr1-ts1", "chassis!=[]"], "az1");
      await waitUntil(async () => !(await isReachable(vm1, "10.0.2.10")), "tenant traffic is lost");
      const report = await runPingJson();
      expect(report).toMatchObject({ status: 2, verdict: "failed" });
      expect(report.paths[0]?.hints[0]).toContain("IC-SB binds lr1-ts1 to no gateway");
    },
  );

  for (const [signal, quickRelease] of [
    ["SIGINT", "23.03.1"],
    ["SIGKILL", null],
  ] as const)
    scenario(`leaves no flows after ${signal}`, quickRelease, async () => {
      const [file = "", ...args] = pingCommand("--mtu");
      const child = spawn(file, args, { env, stdio: "ignore" });
      const exited = once(child, "exit");
      await waitForProbeFlows();
      child.kill(signal);
      expect(await exited).toEqual(signal === "SIGINT" ? [130, null] : [null, signal]);
      if (signal === "SIGKILL")
        await waitUntil(async () => (await listProbeFlows()).length === 0, "the flows expire");
      expect(await listProbeFlows()).toEqual([]);
    });

  for (const [fault, change, undo] of [
    ["an ACL drops inbound traffic", `acl-add ts1 to-lport 100 'outport == "ts1-az1"' drop`, "acl-del ts1"],
    ["the router port is disabled", "lrp-set-enabled lr1-ts1 disabled", "lrp-set-enabled lr1-ts1 enabled"],
  ] as const)
    scenario(`does not report a working tunnel as healthy if ${fault}`, null, async () => {
      onTestFinished(waitForTenantTraffic);
      await changeNb("az1", [change], [undo]);
      expect(await isReachable(vm1, "10.0.2.10")).toBe(false);
      const { stdout, status } = await runPing();
      expect(stdout).toContain("gw1 drops the replies");
      expect(status).toBe(2);
    });

  scenario("fails if the remote gateway sends an outdated port key", null, async () => {
    // Change the output port in the Geneve option, to simulate a remote gateway with outdated flows.
    const flow =
      "table=0,priority=65535,cookie=0x1,tun_metadata0=0x0/0x4000,actions=load:1->tun_metadata0[14],resubmit(,0)";
    const tunnel = (await gw1.vsctl("--bare", "--columns=ofport", "find", "Interface", "type=geneve")).trim();
    await gw1.ofctl("add-flow", "br-int", `in_port=${tunnel},${flow}`);
    onTestFinished(async () => {
      await gw1.ofctl("del-flows", "br-int", "cookie=0x1/-1");
      await waitForTenantTraffic();
    });
    await waitUntil(async () => !(await isReachable(vm1, "10.0.2.10")), "tenant traffic is lost");
    expect(await runPingJson()).toMatchObject({ status: 2, verdict: "failed" });
  });

  for (const address of ["203.0.113.2", "169.254.100.2"])
    scenario(`gets replies from a router that translates all sources to ${address}`, null, async () => {
      onTestFinished(waitForTenantTraffic);
      await changeNb("az2", [`lr-nat-add lr2 snat ${address} 0.0.0.0/0`], ["lr-nat-del lr2"]);
      expect((await runPingJson()).paths).toMatchObject([{ verdict: "healthy" }, { verdict: "healthy" }]);
    });

  scenario("tests two routers of one zone on two switches that use the same subnet", null, async () => {
    await sandbox.run("ovn-ic-nbctl", ["ts-add", "ts2"]);
    onTestFinished(async () => void (await sandbox.run("ovn-ic-nbctl", ["ts-del", "ts2"])));
    for (const [n, ts, host] of [
      [1, "ts1", 11],
      [1, "ts2", 1],
      [2, "ts2", 2],
    ] as const) {
      const router = `${ts}-router${host}`;
      const link = {
        routerPort: `${router}-lrp`,
        switchPort: `${router}-lsp`,
        mac: `aa:aa:aa:aa:aa:${host + 10}`,
        networks: [`169.254.100.${host}/24`],
      };
      await sandbox.run("ovn-nbctl", ["wait-until", "Logical_Switch", ts], `az${n}`);
      await changeNb(
        `az${n}`,
        [
          `lr-add ${router}`,
          ...connectRouter(router, ts, link),
          `lrp-set-gateway-chassis ${link.routerPort} gw${n}`,
        ],
        [`lsp-del ${link.switchPort}`, `lr-del ${router}`],
      );
    }
    await waitUntil(async () => {
      await waitForFlows(sandbox, [gw1, gw2]);
      const { status, paths } = await runPingJson();
      return status === 0 && paths.length === 4;
    }, "all four paths are healthy");
  });

  scenario("reads SB over TLS with the SSL table of Open vSwitch", null, async () => {
    const directory = createTempDirectory();
    const [key, certificate] = [join(directory, "key.pem"), join(directory, "cert.pem")];
    const request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=gw1".split(" ");
    await runOrThrow([...request, "-keyout", key, "-out", certificate]);
    const sb = sandbox.azs.get("az1")?.sb ?? "";
    const proxy = `const pem = (file) => fs.readFileSync(file), [, key, cert, sb] = process.argv;
      tls.createServer({ key: pem(key), cert: pem(cert), ca: pem(cert), requestCert: true }, (client) =>
        stream.pipeline(client, net.connect(sb.slice("unix:".length)), client, () => {}),
      ).listen(6642, "192.168.100.1", () => console.log("listening"))`;
    const [file = "", ...args] = gw1.namespace.inside([process.execPath, "-e", proxy, key, certificate, sb]);
    await gw1.namespace.ip("link set lo up");
    const server = spawn(file, args, { stdio: ["ignore", "pipe", "inherit"] });
    onTestFinished(() => void server.kill("SIGKILL"));
    await once(server.stdout, "data");
    await gw1.vsctl("set-ssl", key, certificate, certificate);
    await changeSetting("ovn-remote", "ssl:192.168.100.1:6642", sb);
    expect(await runPingJson()).toMatchObject({ status: 0 });
    const failure = { status: 1, stderr: expect.stringMatching(/^ovn-icctl gateway ping: .*\nhint: .*\n$/) };
    expect(await runPing("--private-key=/nonexistent")).toMatchObject(failure);
    await gw1.vsctl("del-ssl");
    expect(await runPing()).toMatchObject(failure);
    server.kill("SIGSTOP");
    const tls = [`--private-key=${key}`, `--certificate=${certificate}`, `--ca-cert=${certificate}`];
    expect(await runPing("--timeout=2", ...tls)).toMatchObject(failure);
  });

  scenario("works without IC-SB unless zones are named", null, async () => {
    const missing = "--ic-sb-db=unix:/nonexistent";
    expect(await runPingJson(missing)).toMatchObject({ status: 0, paths: [{ zone: null }, { zone: null }] });
    expect(await runPing("--zone=az2", missing)).toMatchObject({
      status: 1,
      stderr: expect.stringContaining("without IC-SB"),
    });
  });

  scenario("exits 1 with the reason if it cannot test anything", null, async () => {
    const failure = (text: string) => ({ status: 1, stdout: "", stderr: expect.stringContaining(text) });
    expect(await runPing("--zone=az9")).toEqual(failure('unknown zone "az9"'));
    expect(await runPing("--zone=az1")).toEqual(failure("nothing to test"));
    const directory = createTempDirectory();
    expect(await runProgram(pingCommand(), { ...env, OVS_RUNDIR: directory })).toEqual(
      failure("cannot connect to Open vSwitch"),
    );
    chmodSync(directory, 0o755);
    const asNobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];
    // The default config file is in the home directory, and that of root can be unreadable.
    asNobody.push("env", "--unset=XDG_CONFIG_HOME", `HOME=${directory}`);
    const program = installProgram("ovn-icctl", directory);
    expect(await runProgram([...asNobody, ...program, "gateway", "ping"], env)).toEqual(failure("as root"));
    await changeNb("az1", ["lrp-del-gateway-chassis lr1-ts1 gw1"], ["lrp-set-gateway-chassis lr1-ts1 gw1"]);
    expect(await runPing()).toEqual(failure("no router port on a transit switch is active on gw1"));
    await gw1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-is-interconn=false");
    onTestFinished(
      async () => void (await gw1.vsctl("set", "Open_vSwitch", ".", "external_ids:ovn-is-interconn=true")),
    );
    expect(await runPing()).toEqual(failure("not an interconnection gateway"));
  });
});
