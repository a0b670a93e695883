// Tests two tenants behind a shared hub. Each test continues from the state of the previous one.
import { describe, expect, test } from "vitest";
import { shareTenants } from "#test/harness/icctl/tenants";
import { parseJsonOutput } from "#test/harness/json-output";
import { runOvnIc } from "#test/harness/programs/ic-daemon";
import { WAIT_TIMEOUT_MS } from "#test/harness/wait";

const getSandbox = shareTenants({ tenants: 1 });
const run = async (command: string) => runOvnIc(await getSandbox(), ...command.split(" "));
const nbctl = async (zone: number, ...commands: string[]) =>
  (await getSandbox()).run("ovn-nbctl", ["--wait=sb", ...commands.join(" -- ").split(" ")], `az${zone}`);
const icNbctl = async (command: string) => (await getSandbox()).run("ovn-ic-nbctl", command.split(" "));
const pollOutput = (command: string) =>
  expect.poll(async () => (await run(command)).stdout, { timeout: WAIT_TIMEOUT_MS });
const NUMBERS = { red: 1, blue: 2, hub: 3 };
type Name = keyof typeof NUMBERS;
const JOIN =
  "refused because the change joins the routing domains of ts-blue (az1, az2) and ts-red (az1, az2)";

function link(zone: number, router: Name, ls: string, network: string): string[] {
  const port = `${ls}-az${zone}-${router}`;
  return [
    `lrp-add ${router} ${router}-${ls} 0a:00:00:00:0${zone}:0${NUMBERS[router]} ${network}`,
    `lsp-add ${ls} ${port}`,
    `set Logical_Switch_Port ${port} type=router addresses=router options:router-port=${router}-${ls}`,
  ];
}

async function attach(zone: number, router: Name, transit: Name): Promise<void> {
  const [port, gateway] = [`${router}-ts-${transit}`, `az${zone}-gw1`];
  await nbctl(
    zone,
    `wait-until Logical_Switch ts-${transit}`,
    `--may-exist lr-add ${router}`,
    ...link(zone, router, `ts-${transit}`, `169.254.${NUMBERS[transit]}.${zone}${NUMBERS[router]}/24`),
    `lrp-set-gateway-chassis ${port} ${gateway}`,
  );
  await (await getSandbox()).run("ovn-sbctl", ["lsp-bind", `cr-${port}`, gateway], `az${zone}`);
}

const ROUTERS = [
  [1, "red"],
  [2, "red"],
  [1, "blue"],
  [2, "blue"],
  [1, "hub"],
] as const;

describe("tenants behind a hub", { timeout: 120_000 }, () => {
  test("a router without networks can join the hub with a filter, but not another tenant", async () => {
    for (const [name, n] of Object.entries(NUMBERS))
      await icNbctl(`create Transit_Switch name=ts-${name} other_config:subnet=169.254.${n}.0/24`);
    await icNbctl("set Transit_Switch ts-hub external_ids:ovn-ic-shared=true");
    for (const [zone, name] of ROUTERS) await attach(zone, name, name);
    await attach(2, "red", "hub");
    await nbctl(2, "set Logical_Router_Port red-ts-hub options:ic-route-filter-learn=10.1.3.0/24");
    expect((await run("attach az2/blue ts-hub --dry-run")).stderr).toContain(JOIN);
    expect(await run("attach az2/blue ts-hub --learn 10.1.3.0/24 --dry-run")).toMatchObject({ status: 2 });
    await nbctl(2, "remove Logical_Router_Port red-ts-hub options ic-route-filter-learn");
    await attach(2, "blue", "hub");
    expect((await run("attach az1/red ts-blue --dry-run")).stderr).toContain(JOIN);
  });

  test("joining the hub is refused only if tenants would reach each other", async () => {
    for (const [zone, name] of ROUTERS)
      await nbctl(
        zone,
        `ls-add ${name}-net`,
        ...link(zone, name, `${name}-net`, `10.${zone}.${NUMBERS[name]}.1/24`),
      );
    const { stdout, stderr } = await run("attach az1/red ts-hub --dry-run");
    expect(stdout).toContain("\n  connects az1/red and az2/blue\n");
    expect(stderr).toContain(JOIN);
    for (const name of ["red", "blue"])
      await nbctl(2, `set Logical_Router_Port ${name}-ts-hub options:ic-route-filter-learn=10.1.3.0/24`);
    // The requests of az1/red would still reach blue, although no reply returns.
    expect((await run("attach az1/red ts-hub --dry-run")).stderr).toContain(JOIN);
    expect(await run("attach az1/red ts-hub --learn 10.1.3.0/24 --dry-run")).toMatchObject({ status: 2 });
  });

  test("reachability -v lists the paths to the service, and none between tenants", async () => {
    await pollOutput("reachability --switch ts-hub").toContain("No broken paths: 8 reachable");
    const [, listed] = (await run("reachability -v --switch ts-hub")).stdout.split("8 paths reachable:\n");
    expect(listed).toContain("  az2/red 10.2.1.0/24 to az1/hub 10.1.3.0/24\n");
    expect(listed).not.toMatch(/red.*blue/);
  });

  test("reachability --by-tenant has a row for each selected tenant", async () => {
    const service = "ts-hub/az1/hub";
    const row = (name: string, ...others: string[]) => {
      const links = others.map((tenant) => ({ tenant, state: "reachable", isIntended: true }));
      return { name, reaches: links, reachedBy: links };
    };
    const [blue, red] = [row("ts-blue", service), row("ts-red", service)];
    const ofHub = [blue, row(service, "ts-blue", "ts-red"), red];
    for (const [selector, tenants] of [
      ["--switch ts-hub", ofHub],
      ["--switch ts-red", [red]],
      ["--router az1/blue", [blue]],
    ] as const) {
      const { stdout } = await run(`reachability --by-tenant --json ${selector}`);
      expect(parseJsonOutput(stdout), selector).toMatchObject({ tenants });
    }
  });

  test("route explain names the filter on the hub, not the other tenant's private switch", async () => {
    await nbctl(1, "set Logical_Router_Port hub-ts-hub options:ic-route-filter-learn=10.9.0.0/24");
    for (const prefix of ["10.2.1.0/24", "10.2.2.0/24"])
      await pollOutput(`route explain ${prefix} --to az1/hub`).toContain("by az1/hub: allow-list");
    await nbctl(1, "remove Logical_Router_Port hub-ts-hub options ic-route-filter-learn");
    await pollOutput("reachability --switch ts-hub").toContain("No broken paths: 8 reachable");
  });

  test.each(["ts-blue", "ts-hub"])("a disabled port on %s counts only against its tenant", async (name) => {
    await nbctl(2, `lrp-set-enabled blue-${name} disabled`);
    expect((await run("status")).stdout).toContain("1 of 4 transit switches has failed: ts-blue;");
    expect(await run("status --switch ts-red")).toMatchObject({ status: 0 });
    expect(await run(`doctor --switch ${name}`)).toMatchObject({ status: 2 });
    await nbctl(2, `lrp-set-enabled blue-${name} enabled`);
  });

  test("a zone's filter is reported for the router that it leaves without routes", async () => {
    await nbctl(2, "set NB_Global . options:ic-route-denylist=10.1.2.0/23");
    await pollOutput("doctor --switch ts-blue").toContain("warning IC0508");
    expect((await run("doctor --switch ts-red")).stdout).not.toContain("warning IC0508");
    await nbctl(2, "remove NB_Global . options ic-route-denylist");
  });

  test("route explain finds the longest match of each tenant behind the hub", async () => {
    await nbctl(1, "ls-add narrow", ...link(1, "red", "narrow", "10.88.5.1/24"));
    await nbctl(1, "ls-add wide", ...link(1, "blue", "wide", "10.88.0.1/16"));
    await pollOutput("route explain 10.88.5.7").toMatch(
      /10\.88\.0\.0\/16.*az1\/blue.*10\.88\.5\.0\/24.*az1\/red/s,
    );
    for (const option of ["--source az1/blue", "--to az2/blue"])
      expect(await run(`route explain 10.88.5.7 ${option}`)).toMatchObject({
        status: 0,
        stdout: expect.not.stringContaining("10.88.5.0/24"),
      });
    await nbctl(1, "lrp-del red-narrow", "ls-del narrow", "lrp-del blue-wide", "ls-del wide");
  });

  test("a hub that is not marked as shared does not hide a join", async () => {
    await icNbctl("clear Transit_Switch ts-hub external_ids");
    const { stdout, stderr } = await run("attach az1/red ts-blue --dry-run");
    expect(stdout).toContain("joins the routing domains of ts-blue, ts-hub");
    expect(stderr).toContain(JOIN);
  });
});
