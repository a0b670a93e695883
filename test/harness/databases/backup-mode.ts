import { callUnixctl } from "#daemon/unixctl-client";

/** Makes a sandbox's server a backup without an active server. It keeps its rows, and rejects writes and locks. */
export async function switchToBackupMode(remote: string): Promise<void> {
  const control = remote.replace(/^unix:(.*)\.sock$/, "$1.ctl");
  await callUnixctl(control, "ovsdb-server/set-active-ovsdb-server", ["unix:/nonexistent"]);
  await callUnixctl(control, "ovsdb-server/connect-active-ovsdb-server", []);
}
