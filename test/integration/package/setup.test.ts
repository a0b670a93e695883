import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { installProgram } from "#test/harness/programs/built-programs";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";
import { ensureOvnRoot } from "#test/harness/programs/ovn-releases";

const SCRIPTS: Record<string, string> = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")).scripts;

function makeCheckout(): string {
  const directory = createTempDirectory();
  const filter = (path: string) => basename(path) !== "node_modules";
  for (const path of ["package.json", "package-lock.json", "bin", "scripts"])
    cpSync(join(ROOT, path), join(directory, path), { recursive: true, filter });
  return directory;
}

test.each(["check", "build", "package:release", "docs", "bench", "generate"])(
  "npm run %s in a fresh checkout installs nothing and prints a hint",
  (script) => {
    const cwd = makeCheckout();
    const { status, stderr } = spawnSync("npm", ["run", script], { cwd, encoding: "utf8" });
    expect(status).toBe(1);
    expect(stderr).toMatch(/^setup: not installed: .*\nhint: run "npm run setup/m);
    expect(existsSync(join(cwd, "node_modules"))).toBe(false);
  },
);

test.each(["ovn-icctl", "ovn-ic-nbctl"])(
  "%s in an unbuilt checkout prints a hint instead of a stack trace",
  (program) => {
    const checkout = makeCheckout();
    expect(spawnSync(join(checkout, "bin", program), { encoding: "utf8" })).toMatchObject({
      status: 1,
      stderr: `${program}: cannot start: the programs are not built\nhint: run "npm run build" in ${checkout}\n`,
    });
  },
);

test("an unbuilt package without the build scripts suggests a tarball instead of a script", () => {
  const installation = createTempDirectory();
  cpSync(join(ROOT, "bin"), join(installation, "bin"), { recursive: true });
  const { status, stderr } = spawnSync(join(installation, "bin/ovn-icctl"), { encoding: "utf8" });
  expect(status).toBe(1);
  expect(stderr).toMatch(/^hint: .*npm pack/m);
  expect(stderr).not.toContain("npm run");
});

/** Creates a value for PATH that provides only Node.js and the named programs of /usr/bin. */
function createPath(...programs: string[]): string {
  const directory = createTempDirectory();
  for (const program of [process.execPath, ...programs.map((name) => `/usr/bin/${name}`)])
    symlinkSync(program, join(directory, basename(program)));
  return directory;
}

/** Runs a shell command in a checkout whose Node.js packages count as installed. */
function runInCheckout(command: string, PATH: string) {
  const cwd = makeCheckout();
  mkdirSync(join(cwd, "node_modules"));
  writeFileSync(join(cwd, "node_modules/.package-lock.json"), "{}");
  return spawnSync("/bin/sh", ["-c", command], { cwd, env: { PATH }, encoding: "utf8" });
}

test.each([
  { format: "deb", missing: "debhelper", program: "dh", installed: ["git"] },
  { format: "bin", missing: "gzip", program: "gzip", installed: ["git", "tar"] },
  { format: "bin", missing: "git", program: "git", installed: ["gzip", "tar"] },
])(
  "a package build without $missing prints one line that names it",
  ({ format, missing, program, installed }) => {
    const PATH = createPath("bash", "dirname", "mkdir", ...installed);
    expect(runInCheckout(`mkdir .git && ${SCRIPTS[`package:${format}`]}`, PATH)).toMatchObject({
      status: 1,
      stderr: `package:${format}: ${program} not found: install the system package ${missing}\n`,
    });
  },
);

test.each(["demo", "test", "setup", "package:bin", "package:deb"])(
  "npm run %s on a system other than Linux stops before it needs bash",
  (script) => {
    const preload = join(createTempDirectory(), "platform.cjs");
    writeFileSync(preload, 'Object.defineProperty(process, "platform", { value: "darwin" });');
    const { status, stderr } = runInCheckout(
      `NODE_OPTIONS=--require=${preload} ${SCRIPTS[script]}`,
      createPath(),
    );
    expect(status).toBe(1);
    expect(stderr).toMatch(/^ovn-ic-tools: cannot run on darwin: .*Linux\nhint: .*\.devcontainer.*\n$/);
  },
);

test("the demo requires only Open vSwitch and OVN programs", () => {
  const { stderr } = runInCheckout("scripts/setup.sh --check --demo", createPath("bash", "dirname"));
  expect(stderr).toMatch(/^setup: not installed:( ov[ns]\S+)+\n/);
});

test("without apt, the demo's set-up lists the packages to install", () => {
  const { status, stderr } = runInCheckout("scripts/setup.sh --demo", createPath("bash", "dirname"));
  expect(status).toBe(1);
  expect(stderr).toMatch(/install the equivalents of these Debian packages: .*ovn-central/);
});

test("an installation that fails halfway disables its own units and no others", () => {
  const PATH = createPath(
    ..."bash chmod comm cat dirname find ln ls mkdir mktemp mount rm sort unshare".split(" "),
  );
  const wants = "/etc/systemd/system/multi-user.target.wants";
  writeFileSync(
    join(PATH, "apt-get"),
    `#!/bin/sh
[ "$2" = update ] && exit
ln -sv /new ${wants}/new.service
exit 100`,
    { mode: 0o755 },
  );
  const script = `mount -t tmpfs none /etc && mount -t tmpfs none /usr/sbin && mkdir -p ${wants} || exit
    ln -s /old ${wants}/old.service
    scripts/setup.sh --all
    ls ${wants}; ls /usr/sbin`;
  const { stdout, stderr } = runInCheckout(`unshare --mount bash --norc -c '${script}'`, PATH);
  expect(stderr).toMatch(/^setup: installing Debian packages on this system.*\n.*new\.service/);
  expect(stdout).toBe("old.service\n");
});

test("the sandbox of a checkout uses the unpacked OVN only if PATH has none", () => {
  const checkout = createTempDirectory();
  const [node, script] = installProgram("ovn-icctl", checkout);
  mkdirSync(join(checkout, ".cache"));
  symlinkSync(ensureOvnRoot("25.03.0"), join(checkout, ".cache/ovn-host"));
  const args = [script, "sandbox", "--", "in_az1", "ovn-nbctl", "--version"];
  const readVersion = (PATH: string) =>
    execFileSync(node, args, { env: { PATH }, encoding: "utf8", stdio: "pipe" });
  const withoutOvn = createPath("setpriv", "sh");
  expect(readVersion(withoutOvn)).toContain("ovn-nbctl 25.03");
  expect(readVersion(`${ensureOvnRoot("23.03.1")}/wrappers/bin:${withoutOvn}`)).toContain("ovn-nbctl 23.03");
});
