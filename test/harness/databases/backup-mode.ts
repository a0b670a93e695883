import { callUnixctl } from "#daemon/unixctl-client";
import { expectEventually } from "../wait.ts";

/** Makes a sandbox's server a backup without an active server. It keeps its rows, and rejects writes and locks. */
export async function switchToBackupMode(remote: string): Promise<void> {
  const control = remote.replace(/^unix:(.*)\.sock$/, "$1.ctl");
  // The server creates its control socket after its database socket.
  await expectEventually(
    () =>
      callUnixctl(control, "version", []).then(
        () => true,
        () => false,
      ),
    true,
  );
  await callUnixctl(control, "ovsdb-server/set-active-ovsdb-server", ["unix:/nonexistent"]);
  await callUnixctl(control, "ovsdb-server/connect-active-ovsdb-server", []);
}
