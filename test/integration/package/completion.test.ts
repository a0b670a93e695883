import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { formatCompletions } from "#scripts/completion/completions";
import { programCommand } from "#test/harness/programs/built-programs";
import { createTempDirectory, runProgram } from "#test/harness/programs/ic-daemon";
import { getCompletions, typeArguments } from "#test/harness/programs/shell-completion";
import { startTestSandbox } from "#test/harness/zones/zones";

test("completion files match the output of npm run generate", async () => {
  for (const [file, text] of await formatCompletions())
    expect(readFileSync(join(import.meta.dirname, "../../..", file), "utf8"), file).toBe(text);
});

const cases: readonly (readonly [line: string, offered: readonly string[]])[] = [
  ["ovn-ic-nbctl ts-", ["ts-add", "ts-del", "ts-list"]],
  ["ovn-ic-nbctl --db=unix:/x ts-l", ["ts-list"]],
  ["ovn-ic-nbctl --db unix:/x ts-l", ["ts-list"]],
  ["ovn-ic-nbctl -t 5 --dry", ["--dry-run"]],
  ["ovn-ic-nbctl --may", ["--may-exist"]],
  ["ovn-ic-nbctl --format=c", ["csv"]],
  ["ovn-ic-nbctl --format=", ["table", "list", "html", "csv", "json"]],
  ["ovn-ic-nbctl -f j", ["json"]],
  ["ovn-ic-nbctl --wait=s", ["sb"]],
  ["ovn-ic-nbctl list Transit_S", ["Transit_Switch", "Transit_Switch_Port"]],
  ["ovn-ic-nbctl ts-add list Tr", []],
  ["ovn-ic-nbctl ts-add a -- --if-exists ts-d", ["ts-del"]],
  ["ovn-ic-nbctl ts-add a -- --d", []],
  ["ovn-ic-nbctl ts-add a -- find IC", ["IC_NB_Global"]],
  ["ovn-ic-sbctl find Ga", ["Gateway"]],
  ["ovn-ic-sbctl ts-", []],
  ["ovn-ic-sbctl --wai", []],
  ["ovn-ic s", ["sandbox", "sbctl", "snapshot", "status", "sync"]],
  ["ovn-ic status --fail-on=w", ["warning"]],
  ["ovn-ic snapshot sa", ["save"]],
  ["ovn-ic help nb", ["nbctl"]],
  ["ovn-ic nbctl --no-head", ["--no-headings"]],
  ["ovn-ic sbctl --data bare get Port", ["Port_Binding"]],
  ["ovn-ic sync --onc", ["--once"]],
  ["ovn-ic sync --ic-nb-db t", ["tcp:"]],
  ["ovn-ic sync --ic-nb-db=u", ["unix:"]],
  ["ovn-ic sandbox --controller b", ["builtin"]],
  ["ovn-ic --ovnn", ["--ovnnb-db="]],
  ["ovn-ic --log-f", ["--log-file", "--log-format="]],
  ["ovn-ic --detach --pid", ["--pidfile"]],
  ["ovn-ic --detach --log-format=", ["text", "json"]],
  ["ovn-ic --log-format j", ["json"]],
  ["ovn-ic --pidfile --ovnsb-db=s", ["ssl:"]],
  ["ovn-ic --syslog-method=l", ["libc"]],
  ["ovn-ic --detach --verbose=w", ["warn"]],
  ["ovn-ic --dump-inc-proc-graph=gat", ["gateways"]],
  ["ovn-ic --user=roo", ["root"]],
  ["ovn-ic --private-key=README", ["README.md"]],
  ["ovn-ic --detach s", []],
];

test.each(["bash", "zsh", "fish"] as const)("%s completes partial command lines", async (shell) => {
  const offered = await getCompletions(
    shell,
    cases.map(([line]) => line),
  );
  expect(cases.map(([line], i) => [line, offered[i]])).toEqual(
    cases.map(([line, words]) => [line, [...words].sort()]),
  );
});

const FILE_NAMES = [
  "a manifest.yaml",
  "b$(touch marker).snap",
  "c`touch marker`;&|<>.snap",
  "d'\"\\!#*?[x]{1,2}~.snap",
  "e10:00=@$(touch marker).snap",
  "fü $HOME.snap",
];

test.each(["bash", "zsh", "fish"] as const)("%s completes a file name as one argument", async (shell) => {
  const home = createTempDirectory();
  mkdirSync(join(home, "my files"));
  for (const name of FILE_NAMES) writeFileSync(join(home, "my files", name), "");
  const expected: (readonly [keys: string, ...received: string[]])[] = [
    ...FILE_NAMES.flatMap((name) => {
      const [key, path] = [name[0], `my files/${name}`];
      return [
        [`apply my\t${key}\t`, "apply", path],
        [`apply "my files/${key}\t`, "apply", path],
        // For any command, zsh leaves the single quotation mark open if the name contains one.
        [`apply 'my files/${key}\t${shell === "zsh" && key === "d" ? "'" : ""}`, "apply", path],
        [`status --from my\\ files/${key}\t`, "status", "--from", path],
        [`status --from=my\t${key}\t`, "status", `--from=${path}`],
      ] as const;
    }),
    ["apply my\te10:0\t", "apply", `my files/${FILE_NAMES[4]}`],
    ['apply "my files"/a\\ m\t', "apply", "my files/a manifest.yaml"],
    ["apply ~/my\ta\t", "apply", `${home}/my files/a manifest.yaml`],
    ["apply $HOME/my\ta\t", "apply", `${home}/my files/a manifest.yaml`],
    ["nbctl --batch=my\ta\t", "nbctl", "--batch=my files/a manifest.yaml"],
    ["sandbox --dir my\tnew", "sandbox", "--dir", "my files/new"],
    ["'status' --fail-on 'w\t", "status", "--fail-on", "warning"],
  ];
  const received = await typeArguments(
    shell,
    home,
    expected.map(([keys]) => keys),
  );
  expect(expected.map(([keys], i) => [keys, ...(received[i] ?? [])])).toEqual(expected);
  expect(existsSync(join(home, "marker"))).toBe(false);
});

test("completion covers every daemon option", async () => {
  const { stdout } = await runProgram([...programCommand("ovn-ic"), "--options"]);
  const names = [...stdout.matchAll(/^(--[a-z-]+)/gm)].map(([, name]) => name);
  const [all = []] = await getCompletions("bash", ["ovn-ic --detach --"]);
  const offered = all.map((word) => word.replace(/=$/, ""));
  expect(offered.sort()).toEqual([...new Set(names)].sort());
});

test("completion covers every command", async () => {
  const { stdout } = await runProgram([...programCommand("ovn-ic-sbctl"), "--commands"]);
  const names = [...stdout.matchAll(/^[^,]*,([^,]+),/gm)].map(([, name]) => name);
  expect(await getCompletions("bash", ["ovn-ic-sbctl "])).toEqual([names.sort()]);
});

test("completion offers names from the databases, except those with shell metacharacters", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  await sandbox.run("ovn-ic-nbctl", [
    "ts-add",
    "ts1",
    "--",
    "ts-add",
    "ts2",
    "--",
    "ts-add",
    "$(id)",
    "--",
    "ts-add",
    "t;id",
  ]);
  const create = (table: string, ...columns: string[]) =>
    sandbox.run("ovn-ic-sbctl", ["create", table, ...columns]);
  const az3 = (await create("Availability_Zone", "name=az3")).trim();
  await create(
    "Route",
    "transit_switch=ts1",
    `availability_zone=${az3}`,
    "ip_prefix=10.0.3.0/24",
    "nexthop=169.254.100.3",
    "origin=static",
  );
  await sandbox.run("ovn-nbctl", ["lr-add", "lr1"], "az1");
  const expected: readonly (readonly [line: string, offered: readonly string[]])[] = [
    ["ovn-ic-nbctl ts-del ", ["ts1", "ts2"]],
    [`ovn-ic nbctl --db=${sandbox.icNb} ts-del ts`, ["ts1", "ts2"]],
    [`ovn-ic nbctl "--db=${sandbox.icNb}" ts-del ts`, ["ts1", "ts2"]],
    ["ovn-ic-nbctl ts-add ts3 -- tsp-add ts", ["ts1", "ts2"]],
    ["ovn-ic-nbctl ts-add ts", []],
    ["ovn-ic-nbctl set Transit_Switch ts", ["ts1", "ts2"]],
    ["ovn-ic-sbctl show a", ["az3"]],
    ["ovn-ic status --zone az", ["az1", "az2", "az3"]],
    ["ovn-ic wait --gone=az3 --zone az", ["az1", "az2", "az3"]],
    ["ovn-ic az decommission az3", ["az3"]],
    ["ovn-ic attach ", ["az1", "az1/lr1", "az2", "az3", "ts1", "ts2"]],
    ["ovn-ic trace ", ["az1/lr1"]],
    ["ovn-ic trace az1/lr1 az", ["az1/lr1"]],
    ["ovn-ic watch --zone=az1,az", ["az1,az1", "az1,az2", "az1,az3"]],
    ["ovn-ic route explain ", ["10.0.3.0/24"]],
    ["ovn-ic route explain 10.0.3.0/24 --to=az1", ["az1", "az1/lr1"]],
    ["ovn-ic wait --route 10.0.3.0/24@az1/", ["az1/lr1"]],
    ["ovn-ic doctor mute IC030", [1, 2, 3, 4, 5, 6, 7, 8].map((n) => `IC030${n}`)],
  ];
  for (const shell of ["bash", "zsh", "fish"] as const) {
    const offered = await getCompletions(
      shell,
      expected.map(([line]) => line),
      { env: sandbox.env },
    );
    expect(
      expected.map(([line], i) => [line, offered[i]]),
      shell,
    ).toEqual(expected);
  }

  // An unreachable or hung server must not block completion.
  const server = sandbox.processes.get("ic-nb");
  server?.kill("SIGSTOP");
  const lines = ["ovn-ic-nbctl ts-del ", "ovn-ic-nbctl --db=unix:/nowhere ts-del ", "ovn-ic-nbctl ts-d"];
  expect(await getCompletions("bash", lines, { env: sandbox.env, timeoutSeconds: null })).toEqual([
    [],
    [],
    ["ts-del"],
  ]);
  server?.kill("SIGCONT");
});
