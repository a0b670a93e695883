import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createTempDirectory, ROOT } from "#test/harness/programs/ic-daemon";

const MIRROR = "http://mirror.example/debian";

const NO_MIRROR = { status: 1, stdout: "", stderr: expect.stringContaining("hint: set DEBIAN_MIRROR") };

/** Returns an environment in which apt has one file of sources, and no package lists. */
function configureApt(sources: string, name = "host.list"): NodeJS.ProcessEnv {
  const parts = createTempDirectory();
  writeFileSync(join(parts, name), `${sources}\n`);
  const root = createTempDirectory();
  const APT_CONFIG = join(root, "apt.conf");
  writeFileSync(APT_CONFIG, `Dir "${root}";\nDir::Etc::SourceParts "${parts}";\n`);
  return { PATH: process.env.PATH, APT_CONFIG };
}

const findMirror = (env: NodeJS.ProcessEnv) =>
  spawnSync(join(ROOT, "scripts/apt/find-debian-mirror.sh"), { env, encoding: "utf8" });

test("one-line sources yield the mirror, and not a disabled, security or vendor source", () => {
  const sources = [
    "# deb http://disabled.example/debian bookworm main",
    "deb-src http://source.example/debian bookworm main",
    "deb http://security.example/debian bookworm-security main",
    "deb http://vendor.example/apt bookworm main",
    "deb http://vendor.example/debian bookworm stable",
    `deb [signed-by=/keyring.gpg] ${MIRROR}/ bookworm contrib main`,
  ];
  expect(findMirror(configureApt(sources.join("\n")))).toMatchObject({ status: 0, stdout: `${MIRROR}\n` });
});

test("deb822 sources yield the enabled source with an updates suite, whatever its path", () => {
  const sources = [
    "URIs: http://disabled.example/debian\nSuites: trixie trixie-updates\nEnabled: no",
    "URIs: http://mirror.example/debian-security\nSuites: trixie-security",
    "URIs: http://vendor.example/debian\nSuites: trixie",
    "URIs: http://cache.example/apt\nSuites: trixie trixie-updates",
  ].map((fields) => `Types: deb\nComponents: main\n${fields}`);
  const env = configureApt(sources.join("\n\n"), "host.sources");
  expect(findMirror(env)).toMatchObject({ status: 0, stdout: "http://cache.example/apt\n" });
});

test("a list of mirrors yields its first entry", () => {
  const list = join(createTempDirectory(), "debian.list");
  writeFileSync(list, `# Mirrors\n${MIRROR}\tpriority:1\nhttp://second.example/debian\n`);
  expect(findMirror(configureApt(`deb mirror+file://${list} sid main`)).stdout).toBe(`${MIRROR}\n`);
});

test("DEBIAN_MIRROR overrides the sources", () => {
  const env = { ...configureApt("deb http://other.example/debian sid main"), DEBIAN_MIRROR: MIRROR };
  expect(findMirror(env)).toMatchObject({ status: 0, stdout: `${MIRROR}\n` });
});

test("without a Debian source, the search and the installation of a release ask for DEBIAN_MIRROR", () => {
  const env = configureApt("deb http://mirror.example/ubuntu noble-updates main");
  expect(findMirror(env)).toMatchObject(NO_MIRROR);
  const args = ["trixie", join(createTempDirectory(), "ovn")];
  const installation = spawnSync(join(ROOT, "scripts/install-ovn.sh"), args, { env, encoding: "utf8" });
  expect(installation).toMatchObject(NO_MIRROR);
});
