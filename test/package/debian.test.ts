// Tests the Debian package in containers. Each container uses Debian's OVN packages to run a zone.

import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { OvsdbClient } from "ovsdb-client-ts";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { icSb } from "#core/schema/ic-sb";
import { nb } from "#core/schema/nb";
import { joinCtlCommands, splitCommandLine } from "../harness/command-line.ts";
import { ROOT } from "../harness/programs/built-programs.ts";
import { copyCheckout } from "../harness/programs/checkout.ts";
import { ensureDebianOvn, INSTALL_TIMEOUT_MS } from "../harness/programs/debian.ts";
import { expectEventually, WAIT_TIMEOUT_MS, waitUntil } from "../harness/wait.ts";
import { buildPackages } from "./build-packages.ts";
import { DEBIAN_PACKAGE, EXECUTABLE, TARBALL } from "./built-packages.ts";
import { DebianMachine } from "./debian-machine.ts";
import { readCodeBlock } from "./host-guide.ts";
import { createKubeOvnPod } from "./kube-ovn-pod.ts";
import { LoggedWarnings } from "./logged-warnings.ts";

const INSTALLED_OVN_IC = "/usr/lib/ovn-ic-tools/bin/ovn-ic";
const CONFIG_FILE = `
ic = { nb = "unix:/run/ovn/ovn_ic_nb_db.sock", sb = "unix:/run/ovn/ovn_ic_sb_db.sock" }
zones.az1 = { nb = "unix:/run/ovn/ovnnb_db.sock", sb = "unix:/run/ovn/ovnsb_db.sock" }
`;
const execute = promisify(execFile);

let directory = "";
/** Two builds of the Debian package. The second has a higher version number. */
const versions = { first: DEBIAN_PACKAGE, second: "" };

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "debian-"));
  versions.second = join(directory, "second.deb");
  const tree = join(directory, "tree");
  await execute("dpkg-deb", ["--raw-extract", versions.first, tree]);
  await execute("sed", ["-i", "s/^Version: .*/&+later/", join(tree, "DEBIAN/control")]);
  await execute("dpkg-deb", ["-Znone", "--root-owner-group", "--build", tree, versions.second]);
  rmSync(tree, { recursive: true });
}, INSTALL_TIMEOUT_MS);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

test("passes lintian", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const { stdout } = await execute("lintian", ["--allow-root", versions.first]);
  expect(stdout).toBe("");
});

test("installs each manual page in its section", async () => {
  const { stdout } = await execute("dpkg-deb", ["--contents", versions.first]);
  const pages = readdirSync(join(ROOT, "man"));
  expect(pages).toContain("ovn-ic-config.5");
  for (const page of pages) expect(stdout).toContain(`/share/man/man${page.slice(-1)}/${page}.gz\n`);
});

test("installs the guides, and every file that an installed document links to, uncompressed", async () => {
  const { stdout } = await execute("dpkg-deb", ["--contents", versions.first]);
  const installed = new Set(stdout.match(/(?<=\/usr\/share\/doc\/ovn-ic-tools\/).*[^/\n]/g));
  const isMarkdown = (path: string) => path.endsWith(".md");
  const guides = readdirSync(join(ROOT, "docs"))
    .filter(isMarkdown)
    .map((name) => join("docs", name));
  const targets = [...installed].filter(isMarkdown).flatMap((path) => {
    const links = readFileSync(join(ROOT, path), "utf8").match(/(?<=\]\()[^):#]+(?=[)#])/g) ?? [];
    return links.map((link) => join(dirname(path), link));
  });
  expect(targets).toEqual(expect.arrayContaining(["bench/RESULTS.md", "contrib/systemd"]));
  expect([...guides, ...targets].filter((path) => !installed.has(path))).toEqual([]);
});

test("the greeting of a first installation points to the guide for an existing deployment", async () => {
  const { stdout } = await execute("dpkg-deb", ["--info", versions.first, "postinst"]);
  expect(stdout).toContain("to get started, read /usr/share/doc/ovn-ic-tools/docs/existing-deployment.md");
});

// Two package builds can exceed the default timeout on a busy machine.
test("builds reproducibly", { timeout: INSTALL_TIMEOUT_MS }, async () => {
  const checkout = join(directory, "checkout");
  copyCheckout(checkout);
  mkdirSync(join(checkout, "dist"));
  await execute("cp", ["--archive", dirname(EXECUTABLE), join(checkout, "dist")]);
  // The copy has no Git history, so the build time comes from the first build.
  await execute(
    "tar",
    ["--extract", `--file=${TARBALL}`, "--wildcards", "*/LICENSE", "--transform=s|.*/||"],
    {
      cwd: directory,
    },
  );
  const buildTime = statSync(join(directory, "LICENSE")).mtimeMs / 1000;
  await buildPackages(checkout, { SOURCE_DATE_EPOCH: String(buildTime) });

  const readChecksums = (root: string) => readFileSync(join(root, "dist/packages/SHA256SUMS"), "utf8");
  expect(readChecksums(checkout).match(/\S+$/gm)).toHaveLength(2);
  expect(readChecksums(checkout)).toBe(readChecksums(ROOT));
});

test("the tarball has the systemd units, except the unit that would override OVN's", async () => {
  const { stdout } = await execute("tar", ["--list", `--file=${TARBALL}`]);
  expect(stdout.match(/(?<=\/lib\/systemd\/system\/).+/g)).toEqual([
    "ovn-ic-gateway-ping.service",
    "ovn-ic-monitor.service",
    "ovn-ic-sync.service",
    "ovn-ic-sync.timer",
  ]);
});

/** Attaches a router to a transit switch, and adds a remote zone that advertises a network. */
async function addTopology(machine: DebianMachine): Promise<void> {
  const nbctl = (...lines: string[]) =>
    machine.run("ovn-nbctl", "--timeout=30", ...joinCtlCommands(...lines));
  await nbctl("set NB_Global . name=az1 options:ic-route-learn=true options:ic-route-adv=true");
  await machine.run("ovn-ic-nbctl", "ts-add", "ts1");
  await nbctl("wait-until Logical_Switch ts1");
  await nbctl(
    "lr-add lr1",
    "lrp-add lr1 lr1-ls1 aa:aa:aa:aa:01:01 10.0.1.1/24",
    "lrp-add lr1 lr1-ts1 aa:aa:aa:aa:aa:01 169.254.100.1/24",
    "lsp-add ts1 ts1-az1",
    "lsp-set-type ts1-az1 router",
    "lsp-set-addresses ts1-az1 router",
    "lsp-set-options ts1-az1 router-port=lr1-ts1",
  );
  await machine.run("ovn-ic-sbctl", "create", "Availability_Zone", "name=az2");
}

/** Makes the container the gateway of its zone, and adds a remote gateway that never replies. */
async function addGateways(machine: DebianMachine): Promise<void> {
  // Dummy devices replace the kernel datapath, which a container cannot load.
  const script = `
    systemctl stop ovn-controller ovs-vswitchd
    systemctl start ovsdb-server
    systemd-run ovs-vswitchd --pidfile --enable-dummy=system --disable-system --disable-system-route
    ovs-vsctl set Open_vSwitch . external_ids:{system-id=gw1,ovn-is-interconn=true} \
      external_ids:ovn-{remote=unix:/run/ovn/ovnsb_db.sock,encap-type=geneve,encap-ip=192.0.2.1}
    systemd-run ovn-controller
    ovn-nbctl lrp-set-gateway-chassis lr1-ts1 gw1
    az2=$(ovn-ic-sbctl get Availability_Zone az2 _uuid)
    ovn-ic-sbctl --id=@encap create Encap type=geneve ip=192.0.2.2 gateway_name=gw2 \
      -- create Gateway name=gw2 availability_zone=$az2 encaps=@encap \
      -- create Port_Binding logical_port=ts1-az2 transit_switch=ts1 availability_zone=$az2 tunnel_key=100 \
      gateway=gw2 'address="aa:aa:aa:aa:aa:02 169.254.100.2/24"'`;
  await machine.run("bash", "-ec", script);
}

/** Advertises another network from the remote zone. */
async function advertiseRoute(machine: DebianMachine, prefix: string): Promise<void> {
  const az2 = await machine.run(
    ...splitCommandLine("ovn-ic-sbctl --bare --columns=_uuid find Availability_Zone name=az2"),
  );
  const route = `ip_prefix=${prefix} nexthop=169.254.100.2 origin=connected`;
  await machine.run(
    ...splitCommandLine(
      `ovn-ic-sbctl create Route availability_zone=${az2.trim()} transit_switch=ts1 ${route}`,
    ),
  );
}

/**
 * Advertises another network from the remote zone, and waits until the local controller learns the network.
 */
async function waitForLearnedRoute(machine: DebianMachine, prefix: string): Promise<void> {
  await advertiseRoute(machine, prefix);
  await waitUntil(
    async () => (await machine.run("ovn-nbctl", "lr-route-list", "lr1")).includes(prefix),
    `${prefix} is learned`,
  );
}

/**
 * Starts recording deletions of learned and advertised routes. No route may be deleted when one controller
 * takes over from another.
 */
async function listDeletedRoutes(machine: DebianMachine): Promise<readonly string[]> {
  const lost: string[] = [];
  const remote = (name: string) => `unix:${machine.path(`/run/ovn/${name}.sock`)}`;
  const north = await OvsdbClient.connect({ remotes: remote("ovnnb_db"), schema: nb });
  const shared = await OvsdbClient.connect({ remotes: remote("ovn_ic_sb_db"), schema: icSb });
  onTestFinished(async () => {
    await north.close();
    await shared.close();
  });
  const learned = await north.replica({ Logical_Router_Static_Route: {} }).synced();
  const advertised = await shared.replica({ Route: {} }).synced();
  expect(learned.table("Logical_Router_Static_Route").size).toBeGreaterThan(0);
  expect(advertised.table("Route").size).toBeGreaterThan(1);
  learned.table("Logical_Router_Static_Route").on({ delete: (row) => lost.push(`learned ${row.ip_prefix}`) });
  advertised.table("Route").on({ delete: (row) => lost.push(`advertised ${row.ip_prefix}`) });
  return lost;
}

describe.each(["bookworm", "sid"] as const)("on Debian %s", (suite) => {
  let machine: DebianMachine;
  let cVersion = "";

  beforeAll(async () => {
    const { root, version } = ensureDebianOvn("debian", suite);
    cVersion = `ovn-ic ${version}`;
    machine = await DebianMachine.boot(root, join(directory, `${suite}.log`));
    await addTopology(machine);
    await addGateways(machine);
    mkdirSync(machine.path("/etc/ovn"), { recursive: true });
    await waitForLearnedRoute(machine, "10.0.2.0/24");
  }, INSTALL_TIMEOUT_MS);
  afterAll(() => machine?.stop());

  const install = async (file: string) => {
    await execute("cp", [file, machine.path("/root")]);
    await machine.run("dpkg", "--install", join("/root", basename(file)));
  };
  beforeEach(async () => {
    // systemd refuses to start a unit more than five times in ten seconds.
    await machine.run("systemctl", "reset-failed", "ovn-ic");
    await install(versions.first);
    writeFileSync(machine.path("/etc/ovn/ovn-ic.toml"), CONFIG_FILE);
  });

  const remove = () => machine.run("sh", "-c", "dpkg --remove ovn-ic-tools 2>&1");
  const version = async () => (await machine.run("ovn-ic", "--version")).split("\n")[0];
  /** Returns the executable of the running controller. */
  const running = () => machine.run("sh", "-c", "readlink /proc/$(cat /run/ovn/ovn-ic.pid)/exe");

  afterEach(async () => {
    await machine.run("dpkg", "--purge", "ovn-ic-tools");
    expect(await version()).toBe(cVersion);
    expect(await machine.run("dpkg", "--verify", "ovn-common", "ovn-ic")).toBe("");
    expect(await machine.run("dpkg-divert", "--list", "*ovn*")).toBe("");
    const left = await machine.run(
      ...splitCommandLine("find /usr /etc /var/lib -name '*ovn-ic-tools*' -o -name 'ovn*.distrib*'"),
    );
    expect(left).toBe("");
    await expectEventually(running, "/usr/bin/ovn-ic\n");
  });

  test("switches controllers in both directions without deleting a route", async () => {
    expect(await version()).toBe(cVersion);
    const lost = await listDeletedRoutes(machine);

    expect(await machine.run("ovn-ic-tools", "use")).toContain("systemctl restart ovn-ic");
    expect(await version()).toContain("(ovn-ic-tools)");
    await machine.run("systemctl", "restart", "ovn-ic");
    expect(await running()).toBe(`${INSTALLED_OVN_IC}\n`);
    expect(await machine.run("ovn-ic-tools")).not.toContain("systemctl");
    await waitForLearnedRoute(machine, "10.0.3.0/24");

    await machine.run("ovn-ic-tools", "release");
    expect(await version()).toBe(cVersion);
    await machine.run("systemctl", "restart", "ovn-ic");
    expect(await running()).toBe("/usr/bin/ovn-ic\n");
    await waitForLearnedRoute(machine, "10.0.4.0/24");
    expect(lost).toEqual([]);

    // Check that a real deletion is detected.
    const last = await machine.run(
      ...splitCommandLine("ovn-ic-sbctl --bare --columns=_uuid find Route ip_prefix=10.0.4.0/24"),
    );
    await machine.run("ovn-ic-sbctl", "destroy", "Route", last.trim());
    await waitUntil(() => lost.length === 2, "both rows of the route are deleted");
  });

  test("restarts the controller on upgrade, and restores OVN's ovn-ic on removal", async () => {
    await machine.run("ovn-ic-tools", "use");
    await machine.run("ovn-ic-tools", "restart");
    const lost = await listDeletedRoutes(machine);
    const before = await machine.run("cat", "/run/ovn/ovn-ic.pid");
    await install(versions.second);
    expect(await machine.run("cat", "/run/ovn/ovn-ic.pid")).not.toBe(before);
    expect(await running()).toBe(`${INSTALLED_OVN_IC}\n`);
    expect(await remove()).not.toContain("no controller");
    expect(await running()).toBe("/usr/bin/ovn-ic\n");
    expect(lost).toEqual([]);
  });

  test("provides a systemd unit that does not run together with OVN's", async () => {
    const active = () => machine.run("sh", "-c", "systemctl is-active ovn-ic ovn-ic-tools || true");
    expect(await active()).toBe("active\ninactive\n");
    const lost = await listDeletedRoutes(machine);
    await machine.run("systemctl", "start", "ovn-ic-tools");
    expect(await active()).toBe("inactive\nactive\n");
    expect(await running()).toBe(`${INSTALLED_OVN_IC}\n`);
    await waitForLearnedRoute(machine, "10.0.5.0/24");
    await machine.run("systemctl", "start", "ovn-ic");
    expect(await active()).toBe("active\ninactive\n");
    expect(lost).toEqual([]);
  });

  const readProperty = async (unit: string, property: string) =>
    (await machine.run("systemctl", "show", "--value", `--property=${property}`, unit)).trim();
  const waitForMetric = (port: number, pattern: RegExp) =>
    expect.poll(() => machine.scrape(port), { timeout: WAIT_TIMEOUT_MS, interval: 200 }).toMatch(pattern);

  test.each([
    ["ovn-ic-monitor", 9477, /^ovn_ic_database_state\{az="az1",.*state="working"\} 1$/m],
    ["ovn-ic-gateway-ping", 9478, /^ovn_ic_tunnel_state\{.*remote_gateway="gw2",state="down"\} 1$/m],
  ])(
    "%s.service exports metrics without privileges, and reads its options file",
    async (unit, port, metric) => {
      await machine.run("systemctl", "start", unit);
      await waitForMetric(port, metric);
      const status = await machine.run("cat", `/proc/${await readProperty(unit, "MainPID")}/status`);
      expect(status).toMatch(/^CapBnd:\t0+$/m);
      expect(await readProperty(unit, "NRestarts")).toBe("0");
      await machine.run("systemctl", "stop", unit);
      expect(await readProperty(unit, "Result")).toBe("success");

      const variable = `${unit.toUpperCase().replaceAll("-", "_")}_OPTS`;
      writeFileSync(machine.path(`/etc/default/${unit}`), `${variable}=--metrics-listen=${port + 100}\n`);
      await machine.run("systemctl", "start", unit);
      await waitForMetric(port + 100, metric);
    },
  );

  test("ovn-ic-gateway-ping.service needs no config file", async () => {
    await machine.run("rm", "-f", "/etc/ovn/ovn-ic.toml", "/etc/default/ovn-ic-gateway-ping");
    await machine.run("systemctl", "start", "ovn-ic-gateway-ping");
    await waitForMetric(9478, /^ovn_ic_tunnel_probes_sent_total\{.*\} [1-9]/m);
  });

  test("ovn-ic-sync.service learns routes, and also succeeds while a controller is active", async () => {
    await machine.run("systemctl", "start", "ovn-ic-sync");
    await machine.run("systemctl", "stop", "ovn-ic");
    await advertiseRoute(machine, "10.0.6.0/24");
    await machine.run("systemctl", "start", "ovn-ic-sync");
    expect(await machine.run("ovn-nbctl", "lr-route-list", "lr1")).toContain("10.0.6.0/24");
    await machine.run("systemctl", "start", "ovn-ic");
  });

  test("installs its units disabled, restarts them on upgrade, and stops them on removal", async () => {
    const units = ["ovn-ic-tools", "ovn-ic-monitor", "ovn-ic-gateway-ping", "ovn-ic-sync.timer"];
    const readAll = async (property: string) =>
      new Set(await Promise.all(units.map((unit) => readProperty(unit, property))));
    expect(await readAll("UnitFileState")).toEqual(new Set(["disabled"]));
    expect(await readAll("ActiveState")).toEqual(new Set(["inactive"]));
    await machine.run("systemctl", "enable", "--now", ...units);
    const before = await readAll("InvocationID");
    await install(versions.second);
    expect(await readAll("ActiveState")).toEqual(new Set(["active"]));
    for (const id of await readAll("InvocationID")) expect(before).not.toContain(id);
    await remove();
    expect(await readAll("ActiveState")).toEqual(new Set(["inactive"]));
    await machine.run("systemctl", "start", "ovn-ic");
  });

  test.each(["ovn-ic-tools.service", "ovn-ic-sync.timer"])(
    "warns on removal while %s replaces OVN's unit",
    async (unit) => {
      await machine.run("systemctl", "stop", "ovn-ic");
      await machine.run("systemctl", "start", unit);
      expect(await remove()).toContain("this zone now has no controller");
      await machine.run("systemctl", "start", "ovn-ic");
    },
  );

  test("ovn-ic-tools.service runs as another user, and does not change the owner of other daemons' files", async () => {
    const databases = [
      ["ovnnb", "--ovnnb-db"],
      ["ovnsb", "--ovnsb-db"],
      ["ovn_ic_nb", "--ic-nb-db"],
      ["ovn_ic_sb", "--ic-sb-db"],
    ] as const;
    const options: string[] = [];
    for (const [index, [server, option]] of databases.entries()) {
      const port = 6700 + index;
      const control = `/run/ovn/${server}_db.ctl`;
      await machine.run("ovn-appctl", "-t", control, "ovsdb-server/add-remote", `ptcp:${port}:127.0.0.1`);
      options.push(`${option}=tcp:127.0.0.1:${port}`);
    }
    writeFileSync(machine.path("/etc/default/ovn-ic"), `OVN_IC_OPTS="${options.join(" ")}"\n`);
    await machine.run("useradd", "--system", "ovn-ic");
    const dropIns = "/etc/systemd/system/ovn-ic-tools.service.d";
    const startWith = async (lines: readonly string[]) => {
      mkdirSync(machine.path(dropIns), { recursive: true });
      writeFileSync(machine.path(`${dropIns}/user.conf`), ["[Service]", ...lines, ""].join("\n"));
      await machine.run("sh", "-c", "systemctl daemon-reload && systemctl restart ovn-ic-tools");
    };
    const listFilesOfUser = () => machine.run("find", "/run/ovn", "/var/log/ovn", "-user", "ovn-ic");

    await expect(startWith(["User=ovn-ic"])).rejects.toThrow("ovn-ic-tools.service failed");
    expect(await listFilesOfUser()).toBe("");

    const unit = readFileSync(join(ROOT, "contrib/systemd/ovn-ic.service"), "utf8");
    await startWith(unit.match(/(?<=^# {3})\w+=.*/gm) ?? []);
    const proc = `/proc/${await readProperty("ovn-ic-tools", "MainPID")}`;
    expect(await machine.run("stat", "--format=%U", proc)).toBe("ovn-ic\n");
    await waitForLearnedRoute(machine, "10.0.7.0/24");
    const status = await machine.run("env", "OVN_RUNDIR=/run/ovn-ic", "ovn-appctl", "-t", "ovn-ic", "status");
    expect(status).toContain("Status: active");
    expect(await machine.run("cat", "/var/log/ovn-ic/ovn-ic.log")).toContain("lock acquired");
    expect(await listFilesOfUser()).toBe("");

    await machine.run("rm", "-r", dropIns, "/etc/default/ovn-ic");
    await machine.run("sh", "-c", "systemctl daemon-reload && systemctl start ovn-ic");
  });

  test.each([
    ["tcp", 16640, "10.1"],
    ["ssl", 26640, "10.2"],
  ] as const)(
    "replaces kube-ovn's controller and back over %s without deleting a route",
    async (protocol, port, network) => {
      await machine.run("systemctl", "stop", "ovn-ic");
      const pod = await createKubeOvnPod(machine, protocol, port);
      const lost = await listDeletedRoutes(machine);
      const recipe = readFileSync(join(ROOT, "contrib/kube-ovn.Containerfile"), "utf8");
      const [, source = "", destination = ""] = /^COPY (\S+) (\S+)$/m.exec(recipe) ?? [];
      await execute("cp", [join(ROOT, "dist/native", source), machine.path(destination)]);

      await pod.startController();
      expect(await pod.run("ovn-appctl", "-t", "ovn-ic", "version")).toContain("(ovn-ic-tools)");
      await waitForLearnedRoute(machine, `${network}.1.0/24`);
      // kube-ovn repeats the command until it has created the transit ports.
      expect(await pod.startController()).toContain("already running");
      await pod.stopController();

      await machine.run("rm", destination);
      await pod.startController();
      expect(await pod.run("ovn-appctl", "-t", "ovn-ic", "version")).not.toContain("(ovn-ic-tools)");
      await waitForLearnedRoute(machine, `${network}.2.0/24`);
      await pod.stopController();
      expect(lost).toEqual([]);
      await machine.run("systemctl", "start", "ovn-ic");
    },
  );

  test("keeps a program that the administrator has replaced", async () => {
    const file = "/usr/bin/ovn-ic-nbctl";
    const wrapper = `#!/bin/sh\nexec ${file}.distrib --no-leader-only "$@"\n`;
    await machine.run("dpkg-divert", "--local", "--rename", "--add", file);
    writeFileSync(machine.path(file), wrapper, { mode: 0o755 });
    await expect(machine.run("ovn-ic-tools", "use")).rejects.toThrow("nothing was changed");
    expect(await version()).toBe(cVersion);
    await machine.run("dpkg", "--purge", "ovn-ic-tools");
    expect(readFileSync(machine.path(file), "utf8")).toBe(wrapper);
    await machine.run("rm", file);
    await machine.run("dpkg-divert", "--local", "--rename", "--remove", file);
  });

  /** Runs each service, and checks its work, its user and its log. The routes are in `network`, such as 10.3. */
  async function expectServicesToWork(user: string, network: string): Promise<void> {
    const daemons = ["ovn-ic-tools", "ovn-ic-monitor", "ovn-ic-gateway-ping"];
    await machine.run("systemctl", "stop", "ovn-ic");
    await machine.run("sh", "-c", "rm -f /etc/default/ovn-ic-*; : >/var/log/ovn/ovn-ic.log");
    const warnings = await LoggedWarnings.watch(machine);
    await warnings.take();

    await advertiseRoute(machine, `${network}.1.0/24`);
    await machine.run("systemctl", "start", "ovn-ic-sync");
    expect(await machine.run("ovn-nbctl", "lr-route-list", "lr1")).toContain(`${network}.1.0/24`);
    for (const unit of daemons) await machine.run("systemctl", "start", unit);
    await waitForLearnedRoute(machine, `${network}.2.0/24`);
    await waitForMetric(9477, /^ovn_ic_database_state\{az="az1",.*state="working"\} 1$/m);
    // Root finds the token that the service has generated.
    const status = ["ovn-icctl", "status", "--from=http://127.0.0.1:9477", "--fail-on=never"] as const;
    await expect.poll(() => machine.run(...status), { interval: 500 }).toContain("az1");
    expect(await machine.run("stat", "--format=%U %a", "/var/lib/ovn-ic-monitor/token")).toBe(
      `${user} 600\n`,
    );
    await waitForMetric(9478, /^ovn_ic_tunnel_probes_sent_total\{.*\} [1-9]/m);
    for (const unit of daemons) {
      const pid = await readProperty(unit, "MainPID");
      expect(await machine.run("stat", "--format=%U", `/proc/${pid}`)).toBe(`${user}\n`);
      await expect.poll(() => machine.run("journalctl", "--quiet", `_PID=${pid}`)).toContain("ovn-ic");
    }
    expect(await warnings.take()).toEqual([]);
    expect(await machine.run("cat", "/var/log/ovn/ovn-ic.log")).toContain("lock acquired");
    await machine.run("systemctl", "start", "ovn-ic");
  }

  test("every service works and logs as installed", () => expectServicesToWork("root", "10.3"));

  // This test is the last, because it does not restore the user of OVN's daemons.
  test("every service works and logs with the drop-in if OVN runs as openvswitch", async () => {
    const script = `
      id openvswitch || useradd --system --user-group openvswitch
      echo OVN_CTL_OPTS=--ovn-user=openvswitch:openvswitch | tee /etc/default/ovn-{central,ic}
      systemctl restart ovn-ovsdb-server-{,ic-}{nb,sb} ovn-northd
      for database in nb sb _ic_nb _ic_sb; do
        ovsdb-client -t 60 wait unix:/run/ovn/ovn$database"_db.sock" _Server connected
      done
      chown -R openvswitch: /run/openvswitch`;
    await machine.run("bash", "-ec", script);
    await expect(machine.run("systemctl", "start", "ovn-ic-sync")).rejects.toThrow(
      "ovn-ic-sync.service failed",
    );

    const commands = readCodeBlock("docs/installation.md", "If OVN runs as `openvswitch`", "text");
    await machine.run("bash", "-ec", commands);
    await expectServicesToWork("openvswitch", "10.4");
    await machine.run("rm", "-r", "/etc/systemd/system/ovn-ic-tools.service.d");
  });
});
