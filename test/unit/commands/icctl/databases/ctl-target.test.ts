import { afterEach, expect, test, vi } from "vitest";
import { addCtlTarget, setCtlTargets } from "#commands/icctl/databases/ctl-target";
import { askMonitor } from "#commands/icctl/health/monitor-client";
import type { DatabaseEndpoint } from "#core/connection/endpoints";
import { getDefaultRemote } from "#core/util/default-remotes";
import { formatCommandLine } from "#core/util/printable";
import { DeploymentState } from "#deployment/state/deployment-state";
import { DeploymentFixture } from "#test/unit/analysis/doctor/deployment-fixture";

const SOCKET = getDefaultRemote("nb", {});
const TLS = { privateKey: "/k.pem", certificate: "/c.pem", caCert: "/ca.pem" };
const at = (remotes: string): DatabaseEndpoint => ({ remotes, tls: TLS });
const buildZone = (name: string | null, nb: DatabaseEndpoint) => ({ name, nb, sb: null });
const format = (zone: string | null, program = "ovn-nbctl") =>
  formatCommandLine(addCtlTarget({ zone, argv: [program, "show"] }));

afterEach(() => {
  vi.unstubAllEnvs();
  // The targets belong to the process, which runs other test files too.
  setCtlTargets({ zones: [] });
});

test("a command names the remote of its database, and the TLS files for an ssl remote", () => {
  const zones = [buildZone("az1", at("tcp:a:1")), buildZone("az2", at("ssl:b:1"))];
  setCtlTargets({ icNb: at("tcp:ic:1"), zones });
  expect([format("az1"), format("az2"), format(null, "ovn-ic-nbctl"), format("az1", "ovs-vsctl")]).toEqual([
    "ovn-nbctl --db=tcp:a:1 show",
    "ovn-nbctl --db=ssl:b:1 --private-key=/k.pem --certificate=/c.pem --ca-cert=/ca.pem show",
    "ovn-ic-nbctl --db=tcp:ic:1 show",
    "ovs-vsctl show",
  ]);
});

test("a remote from OVN_NB_DB is named, and so is the built-in socket that it overrides", () => {
  vi.stubEnv("OVN_NB_DB", "tcp:a:1");
  for (const remote of ["tcp:a:1", SOCKET]) {
    setCtlTargets({ zones: [buildZone("az1", at(remote))] });
    expect(format("az1")).toBe(`ovn-nbctl --db=${remote} show`);
  }
});

test("with an invalid config file, the monitor is asked, and commands get a placeholder", async () => {
  setCtlTargets({ zones: [buildZone("az1", at("tcp:a:1"))] });
  vi.stubEnv("OVN_IC_CONFIG", import.meta.filename);
  await expect(askMonitor("status", { from: ["http://127.0.0.1:1"], timeout: 5 })).rejects.toThrow(
    "no results from the monitor",
  );
  expect(format("az1")).toBe("ovn-nbctl --db=<REMOTE> show");
});

test("the built-in socket is omitted only if its zone is the only one", () => {
  vi.stubEnv("OVN_NB_DB", undefined);
  vi.stubEnv("OVN_RUNDIR", undefined);
  const local = buildZone("az1", at(SOCKET));
  setCtlTargets({ zones: [local] });
  expect(format("az1")).toBe("ovn-nbctl show");
  setCtlTargets({ zones: [local, buildZone("az2", at("tcp:b:1"))] });
  expect(format("az1")).toBe(`ovn-nbctl --db=${SOCKET} show`);
});

test("an unknown zone, an unknown database and a command remote get a placeholder", () => {
  const tunnel = { ...at("command:nb"), commands: { nb: ["ssh", "secret"] } };
  setCtlTargets({ zones: [buildZone("az1", tunnel), buildZone(null, at("tcp:b:1"))] });
  for (const zone of ["az1", "az2", null]) expect(format(zone)).toBe("ovn-nbctl --db=<REMOTE> show");
  expect(format(null, "ovn-ic-sbctl")).toBe("ovn-ic-sbctl --db=<REMOTE> show");
});

test("with swapped labels, a command names the database from which its zone was read", () => {
  const zones = [buildZone("az2", at("tcp:a:1")), buildZone("az1", at("tcp:b:1"))];
  setCtlTargets({ zones }, new DeploymentState(new DeploymentFixture().dumps));
  expect(format("az1")).toBe("ovn-nbctl --db=tcp:a:1 show");
});
