// `npm run package:release [-- IMAGE]`: builds all files of a release in dist/release. It does not commit, tag or
// publish. IMAGE is the name of the container image without a tag, and becomes the chart's `image.repository`.
//
// Run it on Debian 12, because the Debian package depends on the library versions of the build machine.
import { execFileSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { packages, root, version, writeChecksums } from "./layout.mjs";

const release = join(root, "dist/release");

/** Matches an image name in lower case that has no tag or digest. The registry can have a port. */
const IMAGE_PATTERN = /^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._-]+)+$/;

function run(program, args, variables = {}) {
  // scripts/setup.sh installs Helm in .cache if it is not in PATH.
  const PATH = `${process.env.PATH}:${join(root, ".cache/conda-forge/bin")}`;
  const env = { ...process.env, PATH, ...variables };
  execFileSync(program, args, { cwd: root, env, stdio: ["ignore", "ignore", "inherit"] });
}

function buildNpmPackages() {
  console.log("Building the npm packages");
  const workspaces = ["--workspaces", "--include-workspace-root"];
  run("npm", ["pack", ...workspaces, "--loglevel=error", `--pack-destination=${release}`]);
}

function buildChart(image) {
  console.log("Building the Helm chart");
  const stage = join(root, "dist/stage-chart");
  const chart = join(stage, "ovn-ic-tools");
  rmSync(stage, { recursive: true, force: true });
  cpSync(join(root, "contrib/helm/ovn-ic-tools"), chart, { recursive: true });
  if (image !== undefined) {
    const values = parseDocument(readFileSync(join(chart, "values.yaml"), "utf8"));
    values.setIn(["image", "repository"], image);
    writeFileSync(join(chart, "values.yaml"), values.toString({ lineWidth: 0 }));
  }
  run("helm", [
    "package",
    chart,
    `--version=${version}`,
    `--app-version=${version}`,
    `--destination=${stage}`,
  ]);
  // Helm gives the chart the same file name as npm gives the package.
  renameSync(join(stage, `ovn-ic-tools-${version}.tgz`), join(release, `ovn-ic-tools-chart-${version}.tgz`));
  rmSync(stage, { recursive: true });
}

function buildStandalonePackages() {
  rmSync(packages, { recursive: true, force: true });
  // This machine's architecture is last, because the Debian package needs its executable in dist/native.
  for (const ARCH of process.arch === "x64" ? ["arm64", "x64"] : ["x64", "arm64"]) {
    console.log(`Building the tarball for ${ARCH}`);
    run(process.execPath, ["scripts/build/native.mjs"], { ARCH });
    run(process.execPath, ["scripts/package/bin.mjs"], { ARCH });
  }
  console.log("Building the Debian package");
  run(process.execPath, ["scripts/package/deb.mjs"], { ARCH: process.arch });
  // GitHub renames a file whose name has the tilde of a Debian pre-release, which would invalidate SHA256SUMS.
  for (const name of readdirSync(packages).filter((file) => /\.(deb|tar\.gz)$/.test(file)))
    renameSync(join(packages, name), join(release, name.replace("~", ".")));
  // The package tests would reuse this directory, and expect the files of only one architecture.
  rmSync(packages, { recursive: true });
  cpSync(join(root, "dist/native/sbom.cdx.json"), join(release, `ovn-ic-tools-${version}.cdx.json`));
}

const [image] = process.argv.slice(2);
if (image !== undefined && !IMAGE_PATTERN.test(image)) {
  console.error(
    `package:release: invalid image name "${image}": expected REGISTRY/NAME in lower case, without a tag`,
  );
  process.exit(1);
}

rmSync(release, { recursive: true, force: true });
mkdirSync(release, { recursive: true });
buildChart(image);
buildNpmPackages();
buildStandalonePackages();
await writeChecksums(release);
for (const name of readdirSync(release).sort())
  console.log(`dist/release/${name} ${Math.ceil(statSync(join(release, name)).size / 1024)} KiB`);
