/** The comments that write commands leave in the database files. */
import { execFileSync } from "node:child_process";
import { hostname, userInfo } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { openSession, reserveAddresses } from "#operations/index";
import type { Sandbox } from "#sandbox/index";
import { OVN_ICCTL_COMMAND, runProgram } from "#test/harness/programs/ic-daemon";
import { setGateway, startTwoZones } from "#test/harness/zones/zones";

const USER = userInfo().username;

/** Returns the comment of each record that is added to a database file from now on; "" if it has none. */
function followLog(file: string): () => string[] {
  const read = () =>
    execFileSync("ovsdb-tool", ["show-log", file], { encoding: "utf8" })
      .split("\n")
      .filter((line) => line.startsWith("record"))
      .map((line) => /"(.*)"$/.exec(line)?.[1] ?? "");
  const { length } = read();
  return () => read().slice(length);
}

const followIcNb = ({ dir }: Sandbox) => followLog(join(dir, "ic/ovn_ic_nb_db.db"));

test("every write of a command, including its probes, names the command, its text, both users, the host and the plan", async () => {
  const { sandbox, settled } = await startTwoZones();
  for (const n of [1, 2]) await setGateway(sandbox, `az${n}`, `gw${n}`);
  await settled();
  const [readNb, readIcNb] = [followLog(join(sandbox.dir, "az1/ovnnb_db.db")), followIcNb(sandbox)];
  const args = ["detach", "az1/lr1", "ts1", "--yes", "--json"];
  const text = "1a2b3c by Zoë <zoe@example.com>\nit's $HOME\u001b";
  const env = { ...process.env, ...sandbox.env, SUDO_USER: "ops", USER: "another", LOGNAME: "another" };
  const { stdout, status } = await runProgram([...OVN_ICCTL_COMMAND, ...args, "--comment", text], env);
  expect(status).toBe(0);
  const author = `ovn-icctl: ${args.join(" ")}; 1a2b3c by Zoë <zoe@example.com>\\nit's $HOME\\x1b (user ops as ${USER}, host ${hostname()}`;
  const planned = `${author}, plan ${JSON.parse(stdout).digest})`;
  const isOwn = (comment: string) => !/^ovn-(northd|ic)(:|$)/.test(comment);
  // The probe of ovn-northd precedes the plan, and the wait for the logical flows follows the change.
  expect(readNb().filter(isOwn)).toEqual([`${author})`, planned, planned]);
  expect(readIcNb().filter((comment) => !comment.startsWith(author) && isOwn(comment))).toEqual([]);
});

test("concurrent operations of the library log their own texts, on one short line without a password", async () => {
  const { sandbox } = await startTwoZones();
  const session = await openSession({ icNb: sandbox.icNb, icSb: sandbox.icSb });
  onTestFinished(() => session.close());
  const readLog = followIcNb(sandbox);
  const texts = ["ticket 1", `see https://ci:hunter2@example.com/job\n${"x".repeat(100_000)}`, undefined];
  const results = await Promise.all(
    texts.map((comment, i) =>
      reserveAddresses(session, { transitSwitch: "ts1", owner: `o${i}` }, { comment }),
    ),
  );
  const [first, long, unnamed] = results.map(({ plan }) =>
    readLog().find((comment) => comment.endsWith(`, plan ${plan.digest})`)),
  );
  expect(first).toMatch(/^ticket 1 \(user /);
  expect(unnamed).toMatch(/^ovn-ic-tools \(user /);
  expect(long).toContain("https://ci:<redacted>@example.com/job\\nxxx");
  expect(long?.length).toBeLessThan(1400);
});
