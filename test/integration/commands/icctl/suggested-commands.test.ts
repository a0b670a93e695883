import { expect, test } from "vitest";
import { programCommand } from "#test/harness/programs/built-programs";
import { runProgram } from "#test/harness/programs/ic-daemon";
import { startTestSandbox } from "#test/harness/zones/zones";

test("suggested commands include --config, and work without the environment", async () => {
  const sandbox = await startTestSandbox({ northd: false });
  const config = sandbox.env.OVN_IC_CONFIG ?? "";
  const run = (...args: string[]) =>
    runProgram([...programCommand("ovn-icctl"), ...args], { PATH: process.env.PATH });
  const listSuggestions = async (...args: string[]) => {
    const { stdout, stderr } = await run(...args, "--config", config);
    const commands = `${stdout}${stderr}`.match(/(?<!^)ovn-icctl [a-z].*/gm) ?? [];
    expect(commands, args.join(" ")).not.toEqual([]);
    expect(commands.filter((command) => !command.includes(`--config ${config}`))).toEqual([]);
    return commands;
  };
  await listSuggestions("status");
  await listSuggestions("gateway", "drain", "--yes", "gw9");
  const sync = (await listSuggestions("doctor")).find((command) => command.startsWith("ovn-icctl sync"));
  const [, ...words] = sync?.replace(/ +#.*/, "").split(" ") ?? [];
  expect(await run(...words)).toMatchObject({ status: 0, stdout: expect.stringMatching(/^az1: /) });
});
