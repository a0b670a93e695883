import { afterEach, expect, test, vi } from "vitest";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { addCtlTarget, getCtlTargets } from "#commands/icctl/databases/ctl-target";
import { askMonitor, getMonitorCtlTargets } from "#commands/icctl/health/monitor-client";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { getDefaultRemote } from "#core/util/default-remotes";
import { formatCommandLine } from "#core/util/printable";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/harness/analysis/deployment-fixture";

const SOCKET = getDefaultRemote("nb", {});
const TLS = { privateKey: "/k.pem", certificate: "/c.pem", caCert: "/ca.pem" };
const at = (remotes: string): DatabaseEndpoint => ({ remotes, tls: TLS });
const buildZone = (name: string | null, nb: DatabaseEndpoint) => ({ name, nb, sb: null });
const format = (targets: CtlTargets, zone: string | null, program = "ovn-nbctl") =>
  formatCommandLine(addCtlTarget({ zone, argv: [program, "show"] }, targets));

afterEach(() => {
  vi.unstubAllEnvs();
});

test("a command names the remote of its database, and the TLS files for an ssl remote", () => {
  const zones = [buildZone("az1", at("tcp:a:1")), buildZone("az2", at("ssl:b:1"))];
  const targets = { icNb: at("tcp:ic:1"), zones };
  expect([
    format(targets, "az1"),
    format(targets, "az2"),
    format(targets, null, "ovn-ic-nbctl"),
    format(targets, "az1", "ovs-vsctl"),
  ]).toEqual([
    "ovn-nbctl --db=tcp:a:1 show",
    "ovn-nbctl --db=ssl:b:1 --private-key=/k.pem --certificate=/c.pem --ca-cert=/ca.pem show",
    "ovn-ic-nbctl --db=tcp:ic:1 show",
    "ovs-vsctl show",
  ]);
});

test("a remote from OVN_NB_DB is named, and so is the built-in socket that it overrides", () => {
  vi.stubEnv("OVN_NB_DB", "tcp:a:1");
  for (const remote of ["tcp:a:1", SOCKET]) {
    const targets = { zones: [buildZone("az1", at(remote))] };
    expect(format(targets, "az1")).toBe(`ovn-nbctl --db=${remote} show`);
  }
});

test("with an invalid config file, the monitor is asked, and commands get a placeholder", async () => {
  vi.stubEnv("OVN_IC_CONFIG", import.meta.filename);
  const options = { from: ["http://127.0.0.1:1"], timeout: 5 };
  const targets = getMonitorCtlTargets(options);
  await expect(askMonitor("status", options)).rejects.toThrow("no results from the monitor");
  expect(format(targets, "az1")).toBe("ovn-nbctl --db=<REMOTE> show");
});

test("the built-in socket is omitted only if its zone is the only one", () => {
  vi.stubEnv("OVN_NB_DB", undefined);
  vi.stubEnv("OVN_RUNDIR", undefined);
  const local = buildZone("az1", at(SOCKET));
  expect(format({ zones: [local] }, "az1")).toBe("ovn-nbctl show");
  const targets = { zones: [local, buildZone("az2", at("tcp:b:1"))] };
  expect(format(targets, "az1")).toBe(`ovn-nbctl --db=${SOCKET} show`);
});

test("an unknown zone, an unknown database and a command remote get a placeholder", () => {
  const tunnel = { ...at("command:nb"), commands: { nb: ["ssh", "secret"] } };
  const targets = { zones: [buildZone("az1", tunnel), buildZone(null, at("tcp:b:1"))] };
  for (const zone of ["az1", "az2", null]) expect(format(targets, zone)).toBe("ovn-nbctl --db=<REMOTE> show");
  expect(format(targets, null, "ovn-ic-sbctl")).toBe("ovn-ic-sbctl --db=<REMOTE> show");
});

test("with swapped labels, a command names the database from which its zone was read", () => {
  const zones = [buildZone("az2", at("tcp:a:1")), buildZone("az1", at("tcp:b:1"))];
  const targets = getCtlTargets({ zones }, new DeploymentState(new DeploymentFixture().dumps));
  expect(format(targets, "az1")).toBe("ovn-nbctl --db=tcp:a:1 show");
});
