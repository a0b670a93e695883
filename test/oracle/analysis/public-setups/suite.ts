/** Checks `status` and `attach` for false alarms on deployments that other projects have published. */
import { beforeAll, expect, test, vi } from "vitest";
import { evaluateAssertions } from "#analysis/reachability/index";
import { describeAssertion } from "#core/model/transit/assertions";
import { getSandboxConfigPath } from "#sandbox/directory";
import { expectAssertionsOfEveryPair, expectPathsOfEveryPair } from "#test/harness/analysis/every-pair";
import type { PathCountReport } from "#test/harness/analysis/unknown-paths";
import { checkUnknownPaths } from "#test/harness/analysis/unknown-paths";
import { checkZoneViews, listAddedAlarms } from "#test/harness/analysis/zone-view";
import { readLabState } from "#test/harness/deployment/lab-state";
import { parseJsonOutput } from "#test/harness/json-output";
import { PacketOracle } from "#test/harness/packets/packet-oracle";
import { runIcctl } from "#test/harness/programs/ic-daemon";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/ovn-releases";
import { storeAssertionsCommand } from "../assertions/tenant-group.ts";
import type { PublicSetup, RouterLink } from "./setup.ts";
import { getPortNames, linkCommands, portOptionCommands } from "./setup.ts";

const ZONES = ["az1", "az2"];

interface ReachabilityReport extends PathCountReport {
  readonly causes: readonly { readonly verdict: string; readonly cause: string }[];
}

/** Returns the options of `attach` that set a port's tag and its `allow:` rule. */
function listTagOptions({ options = {} }: RouterLink): string[] {
  const learned = /^allow:(.*)/.exec(options["ic-route-learn-tag-rules"] ?? "")?.[1];
  return learned === undefined
    ? []
    : [`--tag=${options["ic-route-tag"] ?? "none"}`, `--learn-tags=${learned}`];
}

/** Registers a test for each setup. The test file must capture the output of `#daemon/stdio`. */
export function testPublicSetups(release: OvnRelease, setups: readonly PublicSetup[]): void {
  let oracle: PacketOracle;

  beforeAll(async () => {
    oracle = await PacketOracle.start(release, ZONES);
    vi.stubEnv("OVN_IC_CONFIG", getSandboxConfigPath(oracle.lab.sandbox));
    return () => oracle.stop();
  }, INSTALL_TIMEOUT_MS);

  async function checkPackets(
    { flows, isolatedFlows = [], defects }: PublicSetup,
    isFixed = false,
  ): Promise<void> {
    const defective = defects?.lostFlows ?? [];
    const lost = [];
    for (const flow of [...flows, ...isolatedFlows, ...defective])
      if (!(await oracle.send(flow)).works) lost.push(flow);
    expect.soft(lost).toEqual([...isolatedFlows, ...(isFixed ? [] : defective)]);
  }

  async function checkStatus({ defects }: PublicSetup): Promise<void> {
    const status = parseJsonOutput((await runIcctl(["status", "--json"])).stdout);
    const states = defects?.states ?? ZONES.map(() => "healthy");
    expect
      .soft(status)
      .toMatchObject({ ic: { state: "healthy" }, zones: states.map((state) => ({ state })) });
    const report = parseJsonOutput((await runIcctl(["reachability", "--json"])).stdout) as ReachabilityReport;
    checkUnknownPaths(report, defects?.maxUnknownPaths);
    const alarms = report.causes.filter(({ verdict }) => verdict === "broken" || verdict === "unknown");
    expect
      .soft(new Set(alarms.map(({ verdict, cause }) => `${verdict}: ${cause}`)))
      .toEqual(new Set(defects?.causes));
    const counts = { reachable: expect.toSatisfy((count: number) => count > 0) };
    expect.soft(report).toMatchObject({ zonePairs: [{ counts }, { counts }] });
  }

  async function checkAssertions(setup: PublicSetup): Promise<void> {
    const { satisfiedAssertions, violatedAssertions = [], unknownAssertions = [], transitLinks } = setup;
    const assertions = [...satisfiedAssertions, ...violatedAssertions, ...unknownAssertions];
    const name = transitLinks[0]?.switch;
    if (name === undefined) return;
    await oracle.lab.run([storeAssertionsCommand(name, assertions)]);
    const state = await readLabState(oracle.lab);
    expectAssertionsOfEveryPair(state);
    const results = evaluateAssertions(state);
    const reasons = results.flatMap(({ key, reason }) => (reason === undefined ? [] : [`${key}: ${reason}`]));
    expect
      .soft(
        results.map(({ assertion, state }) => `${state}: ${describeAssertion(assertion)}`),
        reasons.join("\n"),
      )
      .toEqual([
        ...satisfiedAssertions.map((assertion) => `satisfied: ${describeAssertion(assertion)}`),
        ...violatedAssertions.map((assertion) => `violated: ${describeAssertion(assertion)}`),
        ...unknownAssertions.map((assertion) => `unknown: ${describeAssertion(assertion)}`),
      ]);
    await oracle.lab.run([storeAssertionsCommand(name, [])]);
  }

  /** Deletes the transit ports, and recreates them with `attach`. */
  async function reattach({ transitLinks, attachOptions = [] }: PublicSetup): Promise<void> {
    await oracle.lab.run(
      transitLinks.flatMap((link) => {
        const { routerPort, switchPort } = getPortNames(link);
        return [`${link.zone} lrp-del ${routerPort}`, `${link.zone} lsp-del ${switchPort}`];
      }),
    );
    await oracle.lab.settle();
    for (const link of transitLinks) {
      const { routerPort, switchPort } = getPortNames(link);
      const { status, stderr } = await runIcctl([
        ...["attach", `${link.zone}/${link.router}`, link.switch, "--yes", ...attachOptions],
        ...[
          `--address=${link.networks.join()}`,
          `--router-port=${routerPort}`,
          `--switch-port=${switchPort}`,
        ],
        ...listTagOptions(link),
        ...(link.gateways ?? []).map((name, i) => `--gateway=${name}:${100 - i}`),
      ]);
      expect(status, stderr).toBe(0);
      // A port with several gateways is claimed only after the oracle has carried their BFD packets.
      if ((link.gateways?.length ?? 0) > 1) await oracle.waitForFlows([link.zone]);
    }
    // `attach` has no option for the other options of a router port.
    await oracle.change(transitLinks.flatMap(portOptionCommands));
  }

  test.each(setups)(
    "$name: status and assertions agree with real packets, and attach makes the same connection",
    async (setup) => {
      const { commands, transitLinks } = setup;
      const switches = new Set(transitLinks.map((link) => `ic ts-add ${link.switch}`));
      await oracle.deploy({
        ...setup,
        zones: ZONES,
        steps: [...(setup.icSteps ?? [[...switches]]), commands, transitLinks.flatMap(linkCommands)],
      });
      await checkPackets(setup);
      await checkStatus(setup);
      const state = await readLabState(oracle.lab);
      expectPathsOfEveryPair(state);
      if (setup.zoneViewAlarms === undefined) checkZoneViews(state);
      else expect.soft(listAddedAlarms(state)).toEqual(setup.zoneViewAlarms);
      await checkAssertions(setup);
      if (setup.skipsAttach) return;
      const fix = setup.defects?.fix ?? [];
      await oracle.lab.run(fix);
      await reattach(setup);
      await checkPackets(setup, fix.length > 0);
    },
  );
}
