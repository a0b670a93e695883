import { expect, test } from "vitest";
import { installProgram } from "#test/harness/programs/built-programs";
import { createTempDirectory, DetachedDaemon, runProgram } from "#test/harness/programs/ic-daemon";

test("without koffi, the daemon runs with a warning and its pidfile still blocks a second instance", async () => {
  const command = installProgram("ovn-ic", createTempDirectory());
  const daemon = await DetachedDaemon.start(command, { args: ["-vconsole:off"] });
  // On a slow machine, the daemon also warns about the missing databases.
  expect(daemon.log.filter((line) => line.startsWith("daemon_unix|WARN|"))).toEqual([
    `daemon_unix|WARN|${daemon.pidfile} will not be locked, so ovn-appctl -t NAME will treat it as stale: ` +
      "install the koffi package alongside ovn-ic-tools (npm install koffi)",
  ]);
  const words = ["-vconsole:off", "--syslog-method=unix:/nowhere"];
  const other = await DetachedDaemon.start(command, { args: words });
  expect(other.log).toContain(
    "vlog|WARN|cannot log to syslog (unix:/nowhere): install the koffi package alongside ovn-ic-tools (npm install koffi)",
  );
  const again = [...command, "--pidfile", "--detach", "-vconsole:off"];
  expect(await runProgram(again, daemon.env)).toMatchObject({
    status: 1,
    stderr: `ovn-ic: ${daemon.pidfile}: already running as pid ${daemon.pid}, aborting\n`,
  });
  expect(await runProgram(["ovs-appctl", "-t", daemon.socket, "status"], daemon.env)).toEqual({
    // After five seconds, the status also lists the missing databases.
    stdout: expect.stringMatching(/^Status: standby\n(not connected: .*\n)?$/),
    stderr: "",
    status: 0,
  });
});
