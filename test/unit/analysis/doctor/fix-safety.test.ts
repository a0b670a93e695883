// Tests that `doctor` withholds unsafe commands. checks.test.ts judges the commands of every case.

import { expect, test } from "vitest";
import { DOCTOR_CHECKS, runChecks } from "#analysis/doctor/index";
import { gateFixes } from "#analysis/fixes/fix-gate";
import type { NbWrite } from "#analysis/fixes/nb-writes";
import {
  changeElement,
  clearColumn,
  formatNbctlArgv,
  nbCommand,
  setColumn,
  setKey,
} from "#analysis/fixes/nb-writes";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";
import { setZoneOptions } from "#test/harness/analysis/fixture-mutations";
import { labelToUuid } from "#test/harness/memory/fixture-database";
import { setPortOptions } from "./cases/mutations.ts";
import { addHosts } from "./cases/ports.ts";
import { addProbeRoutes, listAdmittedRoutes } from "./fix-judges.ts";

const diagnose = ({ dumps }: DeploymentFixture) =>
  runChecks(new DeploymentState(dumps), DOCTOR_CHECKS, { verbose: true }).findings;

const toCommand = (...writes: NbWrite[]) => formatNbctlArgv(writes);
const setDenyList = (value: string) =>
  setKey("Logical_Router_Port", "lr1-ts1", "options", "ic-route-deny-learn", value);
const setGateway = nbCommand("lrp-set-gateway-chassis", ["lr1-ts1", "gw1"]);

const buildFilteredZone = () =>
  setZoneOptions(1, { "ic-route-blacklist": "172.16.0.0/12" })(
    setPortOptions({ "ic-route-deny-learn": "10.9.0.0/16" })(addProbeRoutes(new DeploymentFixture())),
  );

const isPrinted = (fixture: DeploymentFixture, argv: readonly string[], severity: "error" | "warning") => {
  const fix = { zone: "az1", argv };
  return gateFixes(new DeploymentState(fixture.dumps), { severity, fix: [fix] }).includes(fix);
};

test.each([
  [
    toCommand(changeElement("remove", "Logical_Router_Port", "lr1-ts1", "options", "ic-route-deny-learn")),
    "10.9.1.0/24",
  ],
  [toCommand(setDenyList("10.9.0.0/24")), "10.9.1.0/24"],
  // The new option hides the entries of the old one.
  [toCommand(setKey("NB_Global", ".", "options", "ic-route-denylist", "10.8.0.0/16")), "172.16.1.0/24"],
  [
    toCommand(
      nbCommand("lsp-del", ["old"]),
      setKey("NB_Global", ".", "options", "ic-route-learn-default", "true"),
    ),
    "0.0.0.0/0",
  ],
])("%j admits %s, and is withheld even for an error", (argv, prefix) => {
  const fixture = buildFilteredZone();
  expect(listAdmittedRoutes(fixture.dumps, { zone: "az1", argv })).toEqual([`az1 ${prefix}`]);
  expect(isPrinted(fixture, argv, "error")).toBe(false);
});

test.each([
  [toCommand(setGateway), true, true],
  [toCommand(setDenyList("10.9.0.0/16,10.8.0.0/16")), true, false],
  [toCommand(nbCommand("lr-policy-add", ["lr1", "101", "ip4", "allow"])), true, false],
  [toCommand(setGateway, setColumn("NAT", "rule", "gateway_port", "port")), true, false],
  [toCommand(nbCommand("acl-del", ["ts1"])), false, false],
  [toCommand(clearColumn("Logical_Router_Port", "lr1-ts1", "options")), false, false],
  [toCommand(setKey("Logical_Router", "lr1", "options", "future-option", "true")), false, false],
  // These commands were not built from writes.
  [["ovn-nbctl", "lsp-del", "old"], false, false],
  [["ovn-icctl", "apply", "manifest.yaml"], false, false],
])("%j is printed for an error: %s, and for a warning: %s", (command, forError, forWarning) => {
  const fixture = buildFilteredZone();
  expect([isPrinted(fixture, command, "error"), isPrinted(fixture, command, "warning")]).toEqual([
    forError,
    forWarning,
  ]);
});

test("a policy that diverts all traffic to another zone is an error, and keeps its fix", () => {
  const fixture = addHosts(new DeploymentFixture())
    .add("az1.nb", "Logical_Router_Policy", {
      _uuid: "egress",
      priority: 100,
      match: "ip4.src == 10.0.1.0/24",
      action: "reroute",
      nexthops: ["10.0.1.9"],
    })
    .set("az1.nb", "Logical_Router", "lr1", { policies: ["egress"] });
  expect(diagnose(fixture).find(({ code }) => code === "IC0616")).toMatchObject({
    severity: "error",
    fix: [{ argv: ["ovn-nbctl", "lr-policy-add", "lr1", "101", "ip4.dst == 10.0.2.0/24", "allow"] }],
  });
});

test("a misspelled tag rule gets the row, and an explanation of the tenant's own route", () => {
  const fixture = setPortOptions({ "ic-route-tag": "red", "ic-route-learn-tag-rules": "allow:redd" })(
    new DeploymentFixture(),
  )
    .drop("az1.nb", "Logical_Router_Static_Route")
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: [] })
    .set("ic.sb", "Route", "az2", { external_ids: { "ic-route-tag": "blue" } })
    .add("ic.sb", "Route", {
      _uuid: "red",
      transit_switch: "ts1",
      availability_zone: "az2",
      ip_prefix: "10.7.0.0/24",
      nexthop: "169.254.100.2",
      external_ids: { "ic-route-tag": "red" },
    });
  const fix = diagnose(fixture).find(({ code }) => code === "IC0508")?.fix;
  expect(fix?.map(({ argv }) => argv.join(" "))).toEqual([
    "ovn-nbctl list Logical_Router_Port lr1-ts1",
    "ovn-icctl route explain 10.7.0.0/24 --router=az1/lr1",
  ]);
});

test("a learned route with override-connected has only the note about its duplicate prefix", () => {
  const options = { "override-connected": "true" };
  const route = { ip_prefix: "10.0.1.0/24", nexthop: "169.254.100.2" };
  const fixture = setZoneOptions(1, { northd_internal_version: "26.09.0-21.13.0-90.0" })(
    new DeploymentFixture(),
  )
    .add("ic.sb", "Route", {
      _uuid: "wall",
      transit_switch: "ts1",
      availability_zone: "az2",
      origin: "static",
      ...route,
      options,
    })
    .add("az1.nb", "Logical_Router_Static_Route", {
      _uuid: "wall",
      ...route,
      options: { origin: "static", ...options },
      external_ids: { "ic-learned-route": labelToUuid("icSb", "Route", "wall") },
    })
    .set("az1.nb", "Logical_Router", "lr1", { static_routes: ["10.0.2.1/24", "wall"] });
  expect(diagnose(fixture).filter(({ code }) => code === "IC0610")).toEqual([]);
  expect(diagnose(fixture).filter(({ code }) => code === "IC0608")).toMatchObject([
    { severity: "note", text: expect.stringMatching(/zone az2 sets override-connected$/) },
  ]);
  fixture.set("ic.sb", "Route", "wall", { origin: "connected" });
  expect(diagnose(fixture).find(({ code }) => code === "IC0608")?.severity).toBe("warning");
  expect(diagnose(fixture).find(({ code }) => code === "IC0610")?.severity).toBe("warning");
});
