import { join } from "node:path";
import { expect, test } from "vitest";
import { joinCtlCommands } from "#test/harness/command-line";
import { parseJsonOutput } from "#test/harness/json-output";
import { createTempDirectory, OVN_IC_COMMAND, runOvnIc, runProgram } from "#test/harness/programs/ic-daemon";
import { asLiveResult, maskRemotes } from "#test/harness/programs/source-option";
import { startTwoZones } from "#test/harness/zones/zones";

test("the suggested fix unblocks the path, and a snapshot gives the same result", async () => {
  const { sandbox, az1, nbctl, settled } = await startTwoZones();
  const asked = ["trace", "az1/lr1", "az2/lr1"];
  const stopped = await runOvnIc(sandbox, ...asked);
  expect(stopped).toMatchObject({ status: 2, stderr: "" });
  expect(stopped.stdout).toMatch(
    /^az1\/lr1 \(10\.0\.1\.1\) cannot reach az2\/lr1 \(10\.0\.2\.1\): in az1, port lr1-ts1 of router lr1 on ts1: /,
  );
  const steps = [...stopped.stdout.matchAll(/^(?:Next|Then), in (\w+): ovn-nbctl --db=\S+ (.*)$/gm)];
  expect(stopped.stdout.match(/^Next/gm)).toHaveLength(1);
  expect(steps.map(([, zone]) => zone)).toEqual(["az1", "az2"]);
  for (const [, zone = "", command = ""] of steps) await nbctl(zone, ...command.split(" "));
  await settled();
  // Claim the ports as ovn-controller does on a gateway.
  for (const n of [1, 2]) await sandbox.run("ovn-sbctl", ["lsp-bind", "cr-lr1-ts1", `gw${n}`], `az${n}`);
  await settled();
  const file = join(createTempDirectory(), "a.snap");
  expect(await runOvnIc(sandbox, "snapshot", "save", file)).toMatchObject({ status: 0 });
  for (const more of [[], ["-v"], ["--json"], ["--json", "--tcp=443"]]) {
    const live = await runOvnIc(sandbox, ...asked, ...more);
    // A router answers only ICMP for its own address.
    const [status, verdict] = more.includes("--tcp=443") ? [2, "unreachable"] : [0, "reachable"];
    expect(live).toMatchObject({ status, stderr: "" });
    if (more.includes("--json")) expect(parseJsonOutput(live.stdout)).toMatchObject({ verdict });
    const saved = [...OVN_IC_COMMAND, ...asked, ...more, "--from", file];
    expect(asLiveResult(await runProgram(saved, { PATH: process.env["PATH"] }))).toEqual(maskRemotes(live));
  }

  // The output explains a missing route.
  await nbctl("az1", "set", "NB_Global", ".", "options:ic-route-denylist=10.0.2.0/24");
  await settled();
  const { stdout, status } = await runOvnIc(sandbox, ...asked);
  expect(status).toBe(2);
  expect(stdout).toMatch(
    /^Route: 10\.0\.2\.1 \(10\.0\.2\.0\/24\) .* is not learned by az1\/lr1: deny-list /m,
  );
  expect(stdout).toMatch(
    /^Next, in az1: ovn-nbctl --db=unix:\S+ remove NB_Global \. options ic-route-denylist$/m,
  );

  // A stopped controller is named as the reason why the route does not return.
  await az1.close();
  await nbctl("az1", "remove", "NB_Global", ".", "options", "ic-route-denylist");
  for (const command of [asked, ["route", "explain", "10.0.2.0/24"]])
    expect(await runOvnIc(sandbox, ...command)).toMatchObject({
      status: 2,
      stdout: expect.stringMatching(/^.*\nWarning: the controller of zone az1 is stopped or paused\. /),
    });
});

test("a trace to a multicast group prints no return path", async () => {
  const { sandbox } = await startTwoZones();
  const { stdout } = await runOvnIc(sandbox, "trace", "az1/lr1", "239.0.1.68");
  expect(stdout).toContain("result unknown");
  expect(stdout).not.toContain("return");
});

test("trace gives no verdict for missing data or ambiguous arguments", async () => {
  const { sandbox, az2 } = await startTwoZones();
  const refused = async (...args: string[]) => {
    const { status, stderr, stdout } = await runOvnIc(sandbox, "trace", ...args);
    expect([status, stdout]).toEqual([1, ""]);
    return stderr;
  };
  expect(await refused("lr1", "az2/lr1")).toBe(
    "ovn-icctl trace: lr1 is ambiguous: it matches az1/lr1 (Logical_Router), az2/lr1 (Logical_Router)\n",
  );
  expect(await refused("az1/lr1", "lr9")).toBe('ovn-icctl trace: unknown port or router "lr9"\n');
  expect(await refused("az1/lr1", "fd00::1")).toMatch(/have no address family in common/);
  expect(await refused("az1/lr1", "az2/lr1", "--ovn-trace", "--from=a.snap")).toMatch(
    /cannot be used with --from/,
  );
  // The probe would wait for a controller that has lost its NB.
  await az2.close();
  await sandbox.processes.get("az2/nb")?.stop();
  const { status, stdout } = await runOvnIc(sandbox, "trace", "az1/lr1", "10.0.2.1", "--json");
  expect(status).toBe(2);
  expect(parseJsonOutput(stdout)).toMatchObject({ return: { verdict: "unknown" } });
  expect(await refused("az1/lr1", "vm2")).toMatch(/: cannot locate vm2: cannot read az2 \(/);
});

test("accepts and prints Neutron names, compares every leg with ovn-trace, and traces without IC-SB", async () => {
  const { sandbox, nbctl, sbctl, settled } = await startTwoZones();
  const portOf = (n: number) => `0000000${n}-0000-4000-8000-000000000007`;
  for (const n of [1, 2]) {
    const commands = joinCtlCommands(
      `set Logical_Router lr1 'external_ids:"neutron:router_name"=router${n}'`,
      `lrp-set-gateway-chassis lr1-ts1 gw${n}`,
      `lsp-add ls1 ${portOf(n)}`,
      `lsp-set-addresses ${portOf(n)} 'aa:aa:aa:aa:0${n}:10 10.0.${n}.10'`,
      `set Logical_Switch_Port ${portOf(n)} 'external_ids:"neutron:port_name"=vm${n}'`,
    );
    await nbctl(`az${n}`, "--wait=sb", "--", ...commands);
    for (const port of ["cr-lr1-ts1", portOf(n)]) await sbctl(`az${n}`, "lsp-bind", port, `gw${n}`);
  }
  await settled();
  for (const target of ["vm2", "router2"]) {
    const { status, stdout } = await runOvnIc(sandbox, "trace", "vm1", target, "--ovn-trace");
    expect(status, stdout).toBe(0);
    expect(stdout).toContain(`port ${portOf(1)} (vm1)`);
    expect(stdout).toContain("\nThe underlay was not tested; run ovn-icctl gateway ping on a gateway.\n");
    const legs = [...stdout.matchAll(/^(az\d) +(forward|return) +agrees/gm)].map((row) =>
      row.slice(1).join(" "),
    );
    expect(legs).toEqual(["az1 forward", "az2 forward", "az2 return", "az1 return"]);
  }
  expect((await runOvnIc(sandbox, "trace", "vm1", "router1")).stdout).not.toContain("underlay");
  const explained = await runOvnIc(sandbox, "route", "explain", "10.0.2.0/24", "--to=az1/router1");
  expect(explained).toMatchObject({ status: 0, stdout: expect.stringContaining("learned by az1/lr1") });
  const waited = await runOvnIc(sandbox, "wait", "--route=10.0.2.0/24@az1/router1");
  expect(waited).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("router lr1 (router1) of zone az1"),
  });
  // Unlike the routers of this fixture, those of Neutron have unique names.
  await nbctl("az2", "set", "Logical_Router", "lr1", "name=lr2");
  await settled();
  const print = async (line: string) => (await runOvnIc(sandbox, ...line.split(" "))).stdout;
  for (const line of ["topology", "topology --format=mermaid", "route list", "reachability -v"])
    expect(await print(line), line).toMatch(/lr2 .{1,4}router2/);
  expect(await print("detach az2/lr2 ts1 --dry-run")).toContain("az2/lr2 (router2) 10.0.2.0/24 to ");
  const before = join(createTempDirectory(), "before.snap");
  await print(`snapshot save ${before}`);
  await nbctl("az2", "set", "Logical_Router", "lr2", "enabled=false");
  await settled();
  for (const line of ["status", "doctor", "reachability", `snapshot diff ${before}`]) {
    const output = await print(line);
    expect(output).toContain("router lr2 (router2) is disabled");
    expect(output).not.toMatch(/ovn-\w+ctl .*\(router/);
  }
  const merged = await print(`doctor --baseline=${before}`);
  expect(merged).toContain("findings have this cause");
  expect(merged).toMatch(/paths, such as .*az2\/lr2 \(router2\)/);
  await nbctl("az2", "--wait=sb", "clear", "Logical_Router", "lr2", "enabled");
  await sbctl("az2", "lsp-bind", "cr-lr1-ts1", "gw2");
  await settled();

  await sandbox.processes.get("ic-sb")?.stop();
  expect(await runOvnIc(sandbox, "trace", "vm1", "vm2")).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("and the reply returns."),
    stderr: expect.stringMatching(/^ovn-icctl trace: cannot read IC-SB: /),
  });
});

test("the exit status of dual-stack names covers both families, unless an option selects one", async () => {
  const { sandbox, nbctl } = await startTwoZones();
  await nbctl(
    "az1",
    ...joinCtlCommands("lsp-add ls1 vm1", "lsp-add ls1 vm2", "acl-add ls1 to-lport 100 ip6 drop"),
  );
  for (const n of [1, 2]) {
    await nbctl(
      "az1",
      "--wait=sb",
      "lsp-set-addresses",
      `vm${n}`,
      `0a:00:00:00:00:0${n} 10.0.1.1${n} fd00::${n}`,
    );
    await sandbox.run("ovn-sbctl", ["lsp-bind", `vm${n}`, "gw1"], "az1");
  }
  const trace = async (...options: string[]) => {
    const { status, stdout } = await runOvnIc(sandbox, "trace", "vm1", "vm2", "--json", ...options);
    return [status, parseJsonOutput(stdout)];
  };
  const ipv6 = { verdict: "unreachable", forward: { source: "fd00::1" } };
  expect(await trace()).toMatchObject([2, { ...ipv6, otherFamily: { family: 4, verdict: "reachable" } }]);
  expect(await trace("-6")).toMatchObject([2, { ...ipv6, otherFamily: null }]);
  expect(await trace("-4")).toMatchObject([0, { verdict: "reachable", otherFamily: null }]);
  expect((await runOvnIc(sandbox, "trace", "vm1", "vm2")).stdout.split("\n")[0]).toMatch(/IPv6.*IPv4/);
  expect(await runOvnIc(sandbox, "trace", "vm1", "vm2", "-4", "-6")).toMatchObject({ status: 1 });
});
