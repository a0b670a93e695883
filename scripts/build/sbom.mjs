// Generates the software bill of materials (SBOM) of the standalone executable, in CycloneDX 1.6.
//
// The components come from the bundler's inputs. `npm sbom --omit=dev` cannot be used: it omits the runtime,
// Cytoscape.js, and each dependency that a development tool also uses.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { listBundledPackages } from "./licenses.mjs";

const root = join(import.meta.dirname, "../..");

/**
 * The libraries in Bun, by their keys in `process.versions`. Most versions are Git commits. Keys such as `v8` and
 * `openssl` exist only for compatibility with Node.js.
 */
const BUN_LIBRARIES = {
  webkit: "JavaScriptCore",
  ares: "c-ares",
  boringssl: "BoringSSL",
  icu: "ICU",
  libarchive: "libarchive",
  libdeflate: "libdeflate",
  llhttp: "llhttp",
  lolhtml: "lol-html",
  lshpack: "ls-hpack",
  mimalloc: "mimalloc",
  picohttpparser: "picohttpparser",
  sqlite: "SQLite",
  tinycc: "TinyCC",
  usockets: "uSockets",
  uwebsockets: "uWebSockets",
  zlib: "zlib",
  zstd: "Zstandard",
};

const readManifest = (directory) => JSON.parse(readFileSync(join(root, directory, "package.json"), "utf8"));

function describeNpmPackage({ name, version, license }, type) {
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  return { type, "bom-ref": purl, name, version, purl, licenses: [{ expression: license }] };
}

function describeBundledPackage(bundled) {
  const components = bundled.parts.map(({ name, license }) => ({
    type: "library",
    name,
    licenses: [{ expression: license }],
  }));
  return { ...describeNpmPackage(bundled, "library"), components };
}

function describeRuntime(bun) {
  const versions = JSON.parse(execFileSync(bun, ["--print", "JSON.stringify(process.versions)"]));
  const components = Object.entries(BUN_LIBRARIES).map(([key, name]) => {
    if (versions[key] === undefined)
      throw new Error(`Bun ${versions.bun} does not report the version of ${name}; update BUN_LIBRARIES`);
    return { type: "library", name, version: versions[key] };
  });
  const runtime = describeNpmPackage({ name: "bun", version: versions.bun, license: "MIT" }, "platform");
  return { ...runtime, components };
}

/**
 * Returns the SBOM as JSON. It has no timestamp or serial number, so that builds are reproducible.
 *
 * @param {string[]} inputs module paths relative to the repository, from esbuild's metafile
 * @param {string} bun path of Bun for this machine, in the version that the executable embeds
 */
export function formatSbom(inputs, bun) {
  const application = describeNpmPackage(readManifest("."), "application");
  const runtime = describeRuntime(bun);
  const all = [
    runtime,
    describeNpmPackage(readManifest("packages/ovsdb-client-ts"), "library"),
    ...listBundledPackages(inputs).map(describeBundledPackage),
  ];
  // npm can install the same version of a package in several directories.
  const components = new Map(all.map((component) => [component.purl, component]));
  const sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.6",
    version: 1,
    metadata: { component: application },
    components: [...components.values()],
    dependencies: [{ ref: application.purl, dependsOn: [...components.keys()] }],
    // Bun also contains libraries whose versions it does not report.
    compositions: [{ aggregate: "incomplete", assemblies: [runtime.purl] }],
  };
  return `${JSON.stringify(sbom, null, 2)}\n`;
}
