/** Replaces the files of a sandbox's IC databases, as an operator does after a disk failure. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { runProgram } from "#client/test/fixtures/index";
import type { Sandbox } from "#sandbox/index";
import { getDatabaseFile } from "./database-clients.ts";

export type IcDatabase = "nb" | "sb";

const getRemote = (sandbox: Sandbox, which: IcDatabase) => (which === "nb" ? sandbox.icNb : sandbox.icSb);

/** Stops a server, runs `work`, and starts the server again. */
export async function whileStopped(
  sandbox: Sandbox,
  which: IcDatabase,
  work: (file: string) => unknown = () => {},
): Promise<void> {
  const server = sandbox.processes.get(`ic-${which}`);
  await server?.stop();
  await work(getDatabaseFile(getRemote(sandbox, which)));
  await server?.start();
}

/**
 * Restarts a server with an empty database.
 *
 * @param initialize whether to insert the global row
 */
export async function resetDatabase(sandbox: Sandbox, which: IcDatabase, initialize = true): Promise<void> {
  const schema = await runProgram("ovsdb-client", ["get-schema", getRemote(sandbox, which)]);
  await whileStopped(sandbox, which, async (file) => {
    writeFileSync(`${file}.ovsschema`, schema);
    rmSync(file);
    await runProgram("ovsdb-tool", ["create", file, `${file}.ovsschema`]);
  });
  if (initialize) await sandbox.run(`ovn-ic-${which}ctl`, ["init"]);
}

/** Copies the file of an idle database. Returns a function that restores the copy, with its UUIDs. */
export function backUpDatabase(sandbox: Sandbox, which: IcDatabase): () => Promise<void> {
  const contents = readFileSync(getDatabaseFile(getRemote(sandbox, which)));
  return () => whileStopped(sandbox, which, (file) => writeFileSync(file, contents));
}

/** Backs up a running database. Returns a function that runs `ovsdb-client restore`, which gives every row a new UUID. */
export function backUpOnline(sandbox: Sandbox, which: IcDatabase): Promise<() => Promise<void>> {
  return backUpRemote(getRemote(sandbox, which));
}

/** Like `backUpOnline`, for the remote of any sandbox database. */
export async function backUpRemote(remote: string): Promise<() => Promise<void>> {
  const backup = await runProgram("ovsdb-client", ["backup", remote]);
  const file = `${getDatabaseFile(remote)}.backup`;
  return async () => {
    writeFileSync(file, backup);
    await runProgram("sh", ["-c", 'ovsdb-client restore "$0" < "$1"', remote, file]);
  };
}
