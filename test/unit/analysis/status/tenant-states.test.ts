// Tests that a tenant has one state, whether the whole deployment or only its routing domain is read.
import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { computeStatus } from "#analysis/status/status";
import { buildTopology } from "#analysis/topology/index";
import { renderTree } from "#commands/icctl/subcommands/topology/tree";
import { selectPalette } from "#commands/shared/colors";
import { selectDomains } from "#deployment/scope/select-domains";
import { DeploymentState } from "#deployment/state/deployment-state";
import { UNRESPONSIVE } from "#test/harness/analysis/deployment-fixture";
import type { FixtureMutation } from "#test/harness/analysis/fixture-mutations";
import { down, record, up } from "../doctor/cases/tunnels.ts";
import { buildTenantFixture, releasePort } from "../doctor/tenant-fixture.ts";

const SWITCHES = ["ts1", "ts2", "ts3"];
const cutTunnel = record("gw2", [up("gw1"), down("gw3")]);

// In az1, ts1 uses gw1, and the other switches use gw3.
test.each<[string, string[], FixtureMutation]>([
  ["a failed tunnel", ["healthy", "failed", "failed"], cutTunnel],
  [
    "a failed tunnel that breaks no path of ts3",
    ["healthy", "failed", "unknown"],
    (fixture) => {
      cutTunnel(fixture);
      return fixture
        .set("az1.nb", "Logical_Switch", "t3-lr1-net", { ports: [] })
        .drop("az1.nb", "Logical_Switch_Port", "t3-lr1-net")
        .drop("az1.sb", "Port_Binding", "t3-lr1-net");
    },
  ],
  [
    "a tunnel that drops large packets",
    ["healthy", "degraded", "degraded"],
    record("gw2", [up("gw1"), { ...up("gw3"), dropsLargePackets: true }]),
  ],
  [
    "a gateway that reaches no hypervisor",
    ["unknown", "healthy", "healthy"],
    record("gw1", [up("gw2")], { bfd: { sessions: 2, up: 0 } }),
  ],
  [
    "a gateway that does not respond",
    ["unknown", "healthy", "healthy"],
    (fixture) => fixture.setLiveness("az1", { gateways: [{ name: "gw1", liveness: UNRESPONSIVE }] }),
  ],
  [
    "a gateway that has claimed none of its ports",
    ["healthy", "failed", "failed"],
    (fixture) => releasePort(releasePort(fixture, 2), 3),
  ],
  ["a stopped controller", ["unknown", "unknown", "unknown"], (fixture) => fixture.stopController("az1")],
  [
    "a failed tunnel and a failed ovn-northd",
    ["unknown", "failed", "failed"],
    (fixture) => {
      cutTunnel(fixture);
      return fixture.setLiveness("az1", { northd: UNRESPONSIVE });
    },
  ],
])("%s gives the states %j in status --switch and in the topology", async (_title, states, mutate) => {
  const fixture = buildTenantFixture(3, [2, 3]);
  mutate(fixture);
  const all = new DeploymentState(fixture.dumps);
  const selected = SWITCHES.map(
    (name) => computeStatus(selectDomains(all, { switches: [name] })).transits[0]?.state,
  );
  expect(selected).toEqual(states);
  const [report, since] = [runChecks(all, DOCTOR_CHECKS), "2026-01-01T00:00:00.000Z"];
  const topology = buildTopology(all, {
    ...report,
    findings: report.findings.map((own) => ({ ...own, since })),
  });
  // A tenant that inherits the fault of a zone also inherits its start.
  expect(topology.tenants.flatMap(({ causes }) => causes).filter((own) => own.since !== since)).toEqual([]);
  expect(topology.tenants.map(({ verdict }) => verdict.state)).toEqual(states);
  const tree = renderTree(topology, await selectPalette(process.stdout, { NO_COLOR: "1" }));
  const headings = SWITCHES.map((name) => new RegExp(`^${name} +(\\w+)$`, "m").exec(tree)?.[1]);
  expect(headings.map((state = "healthy") => state.toLowerCase())).toEqual(states);
});
