// Builds all programs as one executable, dist/native/ovn-ic. The executable contains all dependencies, and needs
// neither Node.js nor koffi. The other programs (ovn-icctl, ovn-ic-nbctl and ovn-ic-sbctl) are symbolic links
// to the executable. dist/native/THIRD-PARTY-LICENSES.txt has the licenses of its contents, and
// dist/native/sbom.cdx.json is its software bill of materials.
//
// ARCH=arm64 or ARCH=x64 selects the target architecture. The default is the host architecture.
//
// `scripts/setup.sh --native` installs Bun into node_modules/.native.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { formatLicenses } from "./licenses.mjs";
import { buildPage } from "./page.mjs";
import { BUNDLED, builtIn, defineConstants } from "./programs.mjs";
import { formatSbom } from "./sbom.mjs";

const root = join(import.meta.dirname, "../..");
const out = join(root, "dist/native");

const setup = spawnSync(join(root, "scripts/setup.sh"), ["--check", "--native"], { stdio: "inherit" });
if (setup.status !== 0) process.exit(1);

const arch = process.env.ARCH ?? process.arch;
const getBunPath = (architecture) =>
  join(root, "node_modules/.native", architecture, "node_modules/bun/bin/bun");
const bun = getBunPath(process.arch);
const foreign =
  arch === process.arch ? {} : { target: `bun-linux-${arch}`, executablePath: getBunPath(arch) };

const page = await buildPage(builtIn());
const define = defineConstants(page);
// By default, Bun loads environment variables and code from the working directory.
const alone = { autoloadDotenv: false, autoloadBunfig: false };
const compile = { outfile: join(out, "ovn-ic"), ...alone, ...foreign };
// Split each program into chunks so that a command loads only the code it needs. Each program is bundled
// separately, because code shared between programs would be split into many small chunks that are slow to
// load.
const chunks = join(root, "dist/stage-native");
rmSync(chunks, { recursive: true, force: true });
const inputs = Object.keys(page.inputs);
const PROGRAM = /^\.\/([\w-]+)\/main\.ts$/;
/** @type {import("esbuild").Plugin} */
const programsApart = {
  name: "programs-apart",
  setup({ onResolve }) {
    onResolve({ filter: PROGRAM }, async ({ path }) => {
      const name = PROGRAM.exec(path)[1];
      const entryPoints = [`src/commands/${name}/main.ts`];
      const outdir = join(chunks, name);
      const { metafile } = await build({ ...BUNDLED, entryPoints, outdir, define, metafile: true });
      inputs.push(...Object.keys(metafile.inputs));
      return { path: `./${name}/main.js`, external: true };
    });
  },
};
const plugins = [programsApart, ...BUNDLED.plugins];
await build({ ...BUNDLED, entryPoints: ["src/commands/native.ts"], outdir: chunks, plugins, define });

// The compiler API is available only in a Bun process.
const script = `
const built = await Bun.build({
  entrypoints: [${JSON.stringify(join(chunks, "native.js"))}],
  compile: ${JSON.stringify(compile)},
  external: ["koffi"],
  minify: true,
  bytecode: true,
  format: "esm",
  splitting: true,
});
for (const log of built.logs) console.error(String(log));
if (!built.success) process.exit(1);
`;
rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
const file = join(chunks, "compile.mjs");
writeFileSync(file, script);
execFileSync(bun, ["run", file], { cwd: root, stdio: "inherit" });
rmSync(chunks, { recursive: true });

for (const name of ["ovn-icctl", "ovn-ic-nbctl", "ovn-ic-sbctl"]) symlinkSync("ovn-ic", join(out, name));
const runtimeLicenses = ["bun.txt", "lgpl-2.1.txt"].map((name) =>
  readFileSync(join(import.meta.dirname, "licenses", name), "utf8"),
);
const licenses = [formatLicenses(inputs), ...runtimeLicenses];
writeFileSync(join(out, "THIRD-PARTY-LICENSES.txt"), licenses.join("\n----\n\n"));
writeFileSync(join(out, "sbom.cdx.json"), formatSbom(inputs, bun));
console.log(`dist/native/ovn-ic ${Math.ceil(statSync(join(out, "ovn-ic")).size / 2 ** 20)} MiB`);
