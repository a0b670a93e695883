/**
 * Runs the diagnostic commands on each platform's layout, with OVN's controller and with this project's
 * controller. The commands must report no findings for a healthy layout. After a fault is injected, `doctor`
 * must report the root cause first, and `status` must report the same finding.
 */
import { writeFileSync } from "node:fs";
import { beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { clearHostBits, formatAddress, formatPrefix, parsePrefix } from "#core/net/prefix";
import type { PlatformName } from "#sandbox/layouts/index";
import type { PathCountReport } from "#test/harness/analysis/unknown-paths";
import { checkUnknownPaths } from "#test/harness/analysis/unknown-paths";
import { checkZoneViews } from "#test/harness/analysis/zone-view";
import { readLabState } from "#test/harness/deployment/lab-state";
import { parseJsonOutput } from "#test/harness/json-output";
import type { ControllerImplementation } from "#test/harness/lab/lab";
import { runIcctl } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import type { DeployedZone, ZoneSetup } from "#test/oracle/operations/change/deployment";
import { Deployment } from "#test/oracle/operations/change/deployment";
import { LAYOUT_FAULTS } from "./faults.ts";

const PLATFORMS: readonly PlatformName[] = ["kube-ovn", "incus", "neutron"];
const CONTROLLERS = ["upstream", "ovn-ic-tools"] as const;
/** The controller that each release uses, unless all combinations run. */
const QUICK_CONTROLLERS = {
  "23.03.1": "upstream",
  "25.03.0": "upstream",
  experimental: "ovn-ic-tools",
  sid: "ovn-ic-tools",
};
const ZONE_SETUP: ZoneSetup = { attached: true, spareLink: false, routing: "learned" };
const SYSTEM_PATH = process.env.PATH;
const EXTERNAL_ADDRESS = "198.18.0.1";
const ALARM = /\b(warning|error|unknown|degraded|failed|skipped|pending|unreachable|cannot)\b/i;

interface DoctorReport {
  readonly findings: readonly { code: string; name: string; severity: string; fix: { argv: string[] }[] }[];
}

/** Runs a command that must succeed without reporting a finding, and returns the command's output. */
async function runWithoutAlarm(...args: string[]): Promise<string> {
  const { status, stdout, stderr } = await runIcctl(args);
  const errors = stderr
    // OVN's controller gives no evidence before 24.03, and `wait` reports that.
    .replace(/^ovn-icctl wait: warning: .* gives no other evidence .*\n/gm, "")
    // An exported manifest owns nothing until it is applied with --adopt.
    .replace(/^warning: .* not owned by any manifest.*\n +hint: .*\n/m, "");
  const alarm = ALARM.exec(stdout)?.[0];
  expect
    .soft({ status, stderr: errors, alarm }, `${args.join(" ")}\n${stdout}`)
    .toEqual({ status: 0, stderr: "", alarm: undefined });
  return stdout;
}

/** Checks the routes and the flows from one zone to the other zone and to the uplink. */
async function checkPaths(platform: PlatformName, from: DeployedZone, to: DeployedZone): Promise<void> {
  const trace = (...args: string[]) => runWithoutAlarm("trace", "--fail-on=warning", ...args);
  const source = `${from.name}/${from.vm.name}`;
  for (const prefix of to.subnets) await runWithoutAlarm("route", "explain", prefix, "--fail-on=warning");
  for (const address of to.vm.addresses) {
    await trace(source, address, "--ovn-trace");
    // Neutron's security group allows only ICMP from other zones.
    if (platform !== "neutron") await trace(source, address, "--tcp=80");
  }
  const stdout = await trace(source, EXTERNAL_ADDRESS);
  expect.soft(stdout).toMatch(new RegExp(`^.* external destination: .*through port ${from.uplink.name}`));
}

/** Checks that each pair of zones has reachable paths, and that no path is broken or unknown. */
async function checkReachability({ lab }: Deployment): Promise<void> {
  const { stdout } = await runIcctl(["reachability", "--json"]);
  const counts = { reachable: expect.toSatisfy((count: number) => count > 0) };
  const report = parseJsonOutput(stdout) as PathCountReport;
  checkUnknownPaths(report);
  expect.soft(report, stdout).toMatchObject({ verdict: "healthy", zonePairs: [{ counts }, { counts }] });
  checkZoneViews(await readLabState(lab));
}

/** Returns an aggregate of four times the size of a subnet, and an address in the aggregate's other half. */
function widenSubnet(subnet: string): { aggregate: string; unused: string } {
  const prefix = parsePrefix(subnet);
  if (prefix === null) throw new Error(`invalid subnet ${subnet}`);
  const length = prefix.length - 2;
  const words = prefix.words.map((word, i) =>
    i === length >> 5 ? (word ^ (0x80000000 >>> (length & 31))) >>> 0 : word,
  );
  const unused = formatAddress({ ...prefix, words: words.with(-1, (words.at(-1) ?? 0) + 7) });
  return { aggregate: formatPrefix(clearHostBits({ ...prefix, length })), unused };
}

/**
 * Defines the tests for one release.
 *
 * @param runsAll whether to run every test with both controllers. Otherwise, the release has one controller, and
 * the two releases divide the faults of each platform between them.
 */
export function defineLayoutTests(release: OvnRelease, runsAll: boolean): void {
  let deployment: Deployment;

  beforeAll(async () => {
    deployment = await Deployment.start(release);
    // `trace --ovn-trace` must run the ovn-trace binary from the same release.
    vi.stubEnv("PATH", deployment.lab.sandbox.env.PATH);
    return () => deployment.stop();
  }, INSTALL_TIMEOUT_MS);

  async function buildLayout(
    platform: PlatformName,
    controller: ControllerImplementation,
    setup = ZONE_SETUP,
  ): Promise<[DeployedZone, DeployedZone]> {
    deployment.controller = controller;
    await deployment.build(platform, [setup, setup]);
    const [zone, peer] = deployment.zones;
    if (zone === undefined || peer === undefined) throw new Error("the layout lacks a zone");
    return [zone, peer];
  }

  test(`trace agrees with ovn-trace ${release} when two transit switches provide equal routes`, async () => {
    const setup = { ...ZONE_SETUP, spareLink: true };
    const [zone, peer] = await buildLayout("kube-ovn", "upstream", setup);
    await checkPaths("kube-ovn", zone, peer);
    await checkReachability(deployment);
  });

  test.each([
    ["neutron", "static"],
    ["kube-ovn", "policy"],
  ] as const)(
    `%s with OVN ${release} and only %s routing is healthy, and a repeated attach changes nothing`,
    async (platform, routing) => {
      const [zone] = await buildLayout(platform, "ovn-ic-tools", { ...ZONE_SETUP, routing });
      for (const { id } of deployment.zones)
        await deployment.run(id, ["remove NB_Global . options ic-route-adv"]);
      await deployment.settle();
      await runWithoutAlarm("status");
      await runWithoutAlarm("doctor", "--fail-on=warning");
      await checkReachability(deployment);
      const attach = ["attach", `${zone.name}/${zone.router}`, deployment.layout.transitSwitch, "--dry-run"];
      expect(await runWithoutAlarm(...attach)).toBe("No changes.\n");
    },
  );

  if (release === "sid")
    test("trace --ovn-trace reports that ovn-trace 23.03 cannot parse the flows of a newer northd", async () => {
      const [zone, peer] = await buildLayout("kube-ovn", "ovn-ic-tools");
      vi.stubEnv("PATH", SYSTEM_PATH);
      onTestFinished(() => void vi.stubEnv("PATH", deployment.lab.sandbox.env.PATH));
      const { status, stderr } = await runIcctl(["trace", zone.vm.name, peer.vm.name, "--ovn-trace"]);
      expect(stderr).toContain("ovn-trace cannot parse the logical flows of zone az1");
      expect(status).toBe(1);
    });

  if (release === "sid" || runsAll)
    test.each(PLATFORMS.filter((platform) => runsAll || platform === "kube-ovn"))(
      `%s with OVN ${release} and a wide aggregate drops only unused addresses, and doctor warns about them`,
      async (platform) => {
        const [zone, peer] = await buildLayout(platform, "ovn-ic-tools");
        const widened = peer.subnets.map(widenSubnet);
        const option = `options:ic-route-aggregate="${widened.map(({ aggregate }) => aggregate).join()}"`;
        await deployment.run(peer.id, [`set Logical_Router ${peer.router} ${option}`]);
        await deployment.settle();
        // Every layout has a default route, which no longer applies to the unused addresses.
        // In the Kube-OVN layout, the aggregate also contains the other zone's subnet.
        const { findings }: DoctorReport = JSON.parse((await runIcctl(["doctor", "--json"])).stdout);
        const alarms = findings.filter(({ severity }) => severity !== "note");
        expect
          .soft([...new Set(alarms.map(({ severity, code }) => `${severity} ${code}`))])
          .toEqual(["warning IC0634", ...(platform === "kube-ovn" ? ["warning IC0635"] : [])]);
        expect
          .soft(await runWithoutAlarm("doctor", "--skip=IC0634,IC0635"))
          .not.toMatch(/IC0(60[68]|63[3-8])/);
        expect.soft(await runWithoutAlarm("route", "list")).toMatch(/ aggregated /);
        await checkPaths(platform, zone, peer);
        await checkReachability(deployment);
        for (const { aggregate, unused } of widened) {
          const trace = await runIcctl(["trace", `${zone.name}/${zone.vm.name}`, unused, "--ovn-trace"]);
          expect.soft(trace.stdout).toMatch(new RegExp(`^${peer.name} +forward +agrees`, "m"));
          expect.soft(trace, trace.stdout).toMatchObject({
            status: 2,
            stdout: expect.stringContaining(`discard route of aggregate ${aggregate}`),
          });
        }
      },
    );

  const controllers = CONTROLLERS.filter(
    (controller) => runsAll || controller === QUICK_CONTROLLERS[release],
  );
  for (const platform of PLATFORMS)
    describe.each(controllers)(`${platform} with OVN ${release} and the %s controller`, (controller) => {
      test("no command raises an alarm on the healthy layout", async () => {
        const [zone, peer] = await buildLayout(platform, controller);
        expect.soft(await runWithoutAlarm("status")).toMatch(/^Both zones are healthy\.$/m);
        await runWithoutAlarm("doctor", "--fail-on=warning");
        await checkPaths(platform, zone, peer);
        await checkPaths(platform, peer, zone);
        await checkReachability(deployment);
        await runWithoutAlarm("route", "list", "--fail-on=warning");
        await runWithoutAlarm("topology");
        await runWithoutAlarm("wait", "--all", "--timeout=20");
        const manifest = deployment.getPath("manifest.yaml");
        writeFileSync(manifest, await runWithoutAlarm("export"));
        await runWithoutAlarm("apply", manifest, "--dry-run");
      });

      for (const [index, fault] of LAYOUT_FAULTS.entries()) {
        const {
          title,
          platforms = PLATFORMS,
          check,
          severity,
          isAdvice,
          breaksPaths,
          reportedZone: zone = "az1",
          fix,
          inject,
        } = fault;
        if (!platforms.includes(platform)) continue;
        // The platforms and the controllers take turns, so that each fault runs once.
        const hasTurn =
          platform === platforms[index % platforms.length] &&
          controller === CONTROLLERS[index % CONTROLLERS.length];
        if (!runsAll && !hasTurn) continue;
        test(`doctor reports ${check} first after ${title}, and status agrees`, async () => {
          await inject(deployment, ...(await buildLayout(platform, controller)));
          await deployment.settle();
          const doctor = await runIcctl(["doctor", "--json"]);
          const [first] = (parseJsonOutput(doctor.stdout) as DoctorReport).findings;
          expect.soft(first, doctor.stdout).toMatchObject({ name: check, severity, zone });
          if (fix !== undefined) expect.soft(first?.fix[0]?.argv.join(" ")).toMatch(fix);
          const status = await runIcctl(["status", "--json"]);
          const state = severity === "error" ? "failed" : "degraded";
          const health = isAdvice ? { state: "healthy" } : { state, code: first?.code };
          expect(parseJsonOutput(status.stdout), status.stdout).toMatchObject({
            zones: expect.arrayContaining([expect.objectContaining({ zone, ...health })]),
          });
          const exitStatus = severity === "error" || breaksPaths ? 2 : 0;
          expect([doctor.status, status.status]).toEqual([exitStatus, exitStatus]);
        });
      }
    });
}
