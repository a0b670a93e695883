// In packages `ovn-ic-nbctl` is a small program that starts quickly, and hands over to the large one beside
// it what it can't do, or not quickly. Here it lies alone, so that one sees what it hands over.

import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { makeTempDirectory, startProxy, startStandalone, transact } from "#client/test/fixtures/index";
import { icNb } from "#core/schema/ic-nb";
import { BIN_DIRECTORY, IS_NATIVE } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";

test.runIf(IS_NATIVE)(
  "what is long is handed over before anything is done, what is short is not",
  async () => {
    const directory = makeTempDirectory();
    const program = join(directory, "ovn-ic-nbctl");
    copyFileSync(join(BIN_DIRECTORY, "ovn-ic-nbctl"), program);
    const server = await startStandalone({ schema: icNb });
    onTestFinished(() => server.stop());
    const run = (...words: string[]) => runProgram([program, `--db=${server.remote}`, ...words], {});
    const needsMore = {
      status: 1,
      stdout: "",
      stderr: `ovn-ic-nbctl: this needs the program ${directory}/ovn-ic: No such file or directory\n`,
    };

    expect(await run("ts-add", "ts1")).toMatchObject({ status: 0, stderr: "" });
    for (const words of [
      ["--batch=-"],
      ["--detach"],
      ["--log-file=x.log", "ts-add", "ts2"],
      ["-vinfo", "--db=ssl:127.0.0.1:1", "-pk", "-cc", "-Ca", "ts-add", "ts2"],
      ["-vinfo", "--db=tcp:localhost:1", "ts-add", "ts2"],
      Array.from({ length: 300 }, () => ["--", "ts-list"]).flat(),
    ])
      expect(await run(...words)).toMatchObject(needsMore);

    // No word on a command line may be as long as that.
    for (const key of "abcde") {
      const mutations = [["external_ids", "insert", ["map", [[key, "x".repeat(100_000)]]]]];
      await transact(server.remote, "OVN_IC_Northbound", {
        op: "mutate",
        table: "Transit_Switch",
        where: [],
        mutations,
      });
    }
    expect(await run("get", "Transit_Switch", "ts1", "external_ids")).toMatchObject(needsMore);
    expect(await run("set", "Transit_Switch", "ts1", "external_ids:a=short")).toMatchObject(needsMore);
    expect(await run("--bare", "--columns=name", "list", "Transit_Switch")).toMatchObject({
      stdout: "ts1\n",
    });
    expect(await run("ts-add", "ts2", "--", "ts-list")).toMatchObject({ status: 0, stderr: "" });

    // The large program gets the connection, too, and goes on where this one was: no server is asked twice.
    const proxy = await startProxy({ target: server.remote });
    onTestFinished(() => proxy.stop());
    const both = (...words: string[]) =>
      runProgram([join(BIN_DIRECTORY, "ovn-ic-nbctl"), `--db=${proxy.remote}`, ...words], {});
    expect(await both("get", "Transit_Switch", "ts1", "external_ids:a")).toMatchObject({
      status: 0,
      stderr: "",
      stdout: `${"x".repeat(100_000)}\n`,
    });
    expect(await both("set", "Transit_Switch", "ts1", "external_ids:a=short")).toMatchObject({ status: 0 });
    expect(await both("get", "Transit_Switch", "ts1", "external_ids:a")).toMatchObject({ stdout: "short\n" });
    expect(proxy.connections).toBe(3);

    const warned = await both("create", "Connection", "target=x", "--", "list", "Transit_Switch");
    expect(warned.stderr.match(/will have no effect/g)).toHaveLength(1);
    expect(warned.stdout).toContain("x".repeat(100_000));
  },
);

const LONG_VALUE = "x".repeat(100_000);

/** A server whose ts1 is more than the small program reads: its `external_ids:a` is {@link LONG_VALUE}. */
async function startWithLargeReply() {
  const server = await startStandalone({
    schema: icNb,
    seed: (txn) => txn.insert("Transit_Switch", { name: "ts1", external_ids: { a: LONG_VALUE } }),
  });
  onTestFinished(() => server.stop());
  return server;
}

test.runIf(IS_NATIVE).for([
  ["its second connection", "cut"],
  ["a connection on which it has probed a silent server", "probed"],
] as const)("a long answer on %s is asked for anew", async ([, what]) => {
  const server = await startWithLargeReply();
  const proxy = await startProxy({ target: server.remote });
  onTestFinished(() => proxy.stop());
  let remotes = `${proxy.remote},${proxy.remote}`;
  if (what === "cut") void proxy.cutBefore(({ text }) => text.includes("monitor_cond_since"));
  else {
    // Only over TCP there are probes. Nothing passes until one has come.
    proxy.stall();
    const front = await startProxy({ target: proxy.remote, tcp: true });
    onTestFinished(() => front.stop());
    front.onMessage(({ text }) => text.includes('"echo"') && proxy.resume());
    remotes = front.remote;
  }
  const words = [`--db=${remotes}`, "get", "Transit_Switch", "ts1", "external_ids:a"];
  const { stdout, stderr } = await runProgram([join(BIN_DIRECTORY, "ovn-ic-nbctl"), ...words], {});
  expect({ stderr, isRight: stdout === `${LONG_VALUE}\n` }).toEqual({ stderr: "", isRight: true });
  expect(proxy.connections).toBe(what === "cut" ? 3 : 2);
});

test.runIf(IS_NATIVE)("--timeout counts the time before it was handed over", async () => {
  const server = await startWithLargeReply();
  // In between, the milliseconds that were spent become days.
  const directory = makeTempDirectory();
  copyFileSync(join(BIN_DIRECTORY, "ovn-ic-nbctl"), join(directory, "ovn-ic-nbctl"));
  const later = `OVN_IC_TOOLS_SPENT=\${OVN_IC_TOOLS_SPENT}e10 exec ${join(BIN_DIRECTORY, "ovn-ic")} nbctl "$@"`;
  writeFileSync(join(directory, "ovn-ic"), `#!/bin/sh\n${later}\n`, { mode: 0o755 });
  const words = ["--timeout=3600", "wait-until", "Transit_Switch", "ts1", "external_ids:never=true"];
  const { stderr } = await runProgram(
    [join(directory, "ovn-ic-nbctl"), `--db=${server.remote}`, ...words],
    {},
  );
  expect(stderr).toContain("terminating with signal 14");
});
