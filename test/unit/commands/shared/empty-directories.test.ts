// An empty variable counts as unset, as in OVN.
import { expect, test } from "vitest";
import { CommandError } from "#commands/shared/index";
import { getDefaultLogFile } from "#commands/shared/logging";
import { requireSandboxZone } from "#commands/shared/sandbox-zone";

test("an empty OVS_LOGDIR gives the default log file", () => {
  expect(getDefaultLogFile("ovn-ic", { OVS_LOGDIR: "" })).toBe(getDefaultLogFile("ovn-ic", {}));
});

test("an empty OVN_RUNDIR selects no zone of a sandbox", () => {
  expect(() => requireSandboxZone({ OVN_IC_SANDBOX: "/s", OVN_RUNDIR: "" })).toThrow(CommandError);
  expect(() => requireSandboxZone({ OVN_IC_SANDBOX: "/s", OVN_RUNDIR: "/s/az1" })).not.toThrow();
});
