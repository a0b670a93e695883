/** Tests the analyses on routers that use BGP, with a real ovn-northd. The test writes the SB Learned_Route rows. */
import { beforeAll, beforeEach, expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { explainRoute } from "#analysis/explain/index";
import { findTraceEndpoints, tracePacket } from "#analysis/trace/index";
import { formatRouteVerdict } from "#commands/icctl/format/route-explanation";
import { formatRouteExplanation } from "#commands/icctl/subcommands/route/format";
import { PLAIN_PALETTE } from "#commands/shared/colors";
import { readLabState } from "#test/harness/deployment/lab-state";
import type { Lab } from "#test/harness/lab/lab";
import { startLab } from "#test/harness/lab/releases";
import { ATTACHED_TOPOLOGY, dynamicRouteCommands } from "#test/harness/lab/topology";
import { INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";

const PREFIX = "203.0.113.0/24";
const ROUTE_CHECKS = DOCTOR_CHECKS.filter(({ group }) => group === "routes");

let lab: Lab;

beforeAll(async () => {
  lab = await startLab("sid");
  return () => lab.stop();
}, INSTALL_TIMEOUT_MS);

beforeEach(async () => {
  await lab.reset();
  await lab.startControllers(() => "ovn-ic-tools");
  for (const commands of ATTACHED_TOPOLOGY) await change(...commands);
  return () => lab.stopControllers();
});

async function change(...commands: readonly string[]): Promise<void> {
  await lab.run(commands);
  await lab.settle();
}

const learnFromBgp = (n: number) =>
  dynamicRouteCommands(`az${n}`, n, `ip_prefix=${PREFIX} nexthop=10.0.${n}.9`);
const explain = async () => explainRoute(await readLabState(lab), { text: PREFIX, from: null, to: null });
const diagnose = async () =>
  runChecks(await readLabState(lab), ROUTE_CHECKS).findings.map(
    ({ severity, code, text }) => `${severity} ${code} ${text}`,
  );

test("route explain agrees with Advertised_Route wherever dynamic-routing-redistribute is set", async () => {
  await change(
    `az2 lr-route-add lr2 ${PREFIX} 10.0.2.9`,
    "az1 set Logical_Router lr1 options:dynamic-routing=true",
  );
  for (const [record, value, ports] of [
    ["Logical_Router_Port lr1-ls", "static", []],
    ["Logical_Router lr1", "static", ["lr1-ts1"]],
    ["Logical_Router_Port lr1-ts1", "connected", []],
    ["Logical_Router_Port lr1-ts1", "static", ["lr1-ts1"]],
  ] as const) {
    await change(`az1 set ${record} options:dynamic-routing-redistribute=${value}`);
    const rows = await lab.query(
      `az1.sb --bare --columns=ip_prefix find Advertised_Route ip_prefix=${PREFIX}`,
    );
    expect(rows.includes(PREFIX), `${value} on ${record}`).toBe(ports.length > 0);
    expect((await explain()).routers).toMatchObject([{ redistribution: { token: "static", ports } }]);
  }
});

test("two zones with the same BGP route are healthy, and each is the backup of the other", async () => {
  await change(...learnFromBgp(1), ...learnFromBgp(2));
  expect(await diagnose()).toEqual([]);
  expect(formatRouteVerdict(await explain())).toBe(
    `${PREFIX} is advertised by az1/lr1, az2/lr2. It is the backup for a dynamic route on az1/lr1, az2/lr2.`,
  );
  expect(formatRouteExplanation(await explain(), false, PLAIN_PALETTE, String)).not.toContain("after fix");
  await change("az1.sb --all destroy Learned_Route");
  expect(await diagnose()).toEqual([]);
  expect(formatRouteVerdict(await explain())).toBe(`${PREFIX} is learned by az1/lr1.`);
});

test("doctor reports a BGP route that another zone redistributes into BGP", async () => {
  const token = isAtLeast("sid", "26.09") ? "hub-spoke" : "connected";
  const options = `options:dynamic-routing=true options:dynamic-routing-redistribute=${token}`;
  await change(...learnFromBgp(1), `az2 set Logical_Router lr2 ${options}`);
  expect(await lab.query("az2.sb --bare --columns=ip_prefix list Advertised_Route")).toContain(PREFIX);
  expect(await diagnose()).toEqual([
    expect.stringContaining(
      `warning IC0641 router lr2 redistributes route ${PREFIX}, which zone az1 learned `,
    ),
  ]);
});

test("trace and doctor report the loss if a BGP route is also learned at the transit port", async () => {
  const uplink = [
    "az1 ls-add ls",
    "az1 lsp-add ls ls-lr1 -- lsp-set-type ls-lr1 router -- lsp-set-options ls-lr1 router-port=lr1-ls",
    "az1 lsp-add ls vm -- lsp-set-addresses vm '02:00:00:00:00:05 10.0.1.5'",
    "az1 lsp-add ls provider -- lsp-set-addresses provider unknown",
    "az1 lsp-set-type provider localnet -- lsp-set-options provider network_name=physnet",
    "az1.sb set Chassis gw1 other_config:ovn-bridge-mappings=physnet:br-ex",
    "az1 lsp-set-addresses ls-lr1 router",
  ];
  await change(...uplink);
  const atTransitPort = learnFromBgp(1).map((command) => command.replace("=lr1-ls", "=lr1-ts1"));
  await change("az1.sb lsp-bind vm gw1", ...learnFromBgp(1), ...atTransitPort);
  expect(await diagnose()).toEqual([expect.stringMatching(/^warning IC0640 .* at transit port lr1-ts1, /)]);

  const deployment = await readLabState(lab);
  const [[from], [to]] = [
    findTraceEndpoints(deployment, "vm"),
    findTraceEndpoints(deployment, "203.0.113.7"),
  ];
  const trace = from && to && tracePacket(deployment, from, to, null);
  expect(trace?.verdict).toBe("ambiguous");
  const argv = [
    "ovn-nbctl",
    "set",
    "Logical_Router_Port",
    "lr1-ts1",
    "options:dynamic-routing-no-learning=true",
  ];
  expect(
    trace?.forward.paths.flatMap(({ obstacles }) => obstacles.filter(({ certain }) => certain)),
  ).toMatchObject([{ cause: "no-neighbor", fix: { argv } }]);
});
