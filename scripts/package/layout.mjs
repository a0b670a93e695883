// The version, timestamp and file layout that all package formats share.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  cpSync,
  createReadStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { pipeline } from "node:stream/promises";

export const root = join(import.meta.dirname, "../..");
/** The output directory. */
export const packages = join(root, "dist/packages");

const { version, man } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

export { version };

/** The programs of the executable. */
const PROGRAMS = ["ovn-ic", "ovn-ic-nbctl", "ovn-ic-sbctl", "ovn-icctl"];

/** Returns the commit time in seconds. A source archive has no history, but `git archive` gives that time to each file. */
function readCommitTime() {
  if (!existsSync(join(root, ".git"))) return Math.floor(statSync(join(root, "package.json")).mtimeMs / 1000);
  return Number(execFileSync("git", ["log", "-1", "--format=%ct"], { cwd: root, encoding: "utf8" }));
}

/**
 * The modification time of all packaged files, in seconds since the epoch. To make builds reproducible, the
 * time is SOURCE_DATE_EPOCH or the commit time.
 */
export const epoch = Number(process.env.SOURCE_DATE_EPOCH ?? readCommitTime());

/** The documents keep their paths in the repository, so that the links in the guides resolve. */
const DOCUMENTS = [
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "LICENSE",
  "SECURITY.md",
  "bench/README.md",
  "bench/RESULTS.md",
  "contrib",
  "docs",
  "json-schema",
  "packages/ovsdb-client-ts/README.md",
];

/**
 * Recreates the `prefix` directory and installs the executable, manual pages, completion scripts, systemd
 * units, guides and licenses there.
 */
export function layOut(prefix) {
  rmSync(prefix, { recursive: true, force: true });
  const place = (path) => {
    mkdirSync(dirname(join(prefix, path)), { recursive: true });
    return join(prefix, path);
  };
  const copy = (from, path) => copyFileSync(join(root, from), place(path));
  // Installs a file under the first program name. Each of the other program names becomes a symbolic link to
  // that file.
  const copyForEach = (source, nameOf) => {
    const [first, ...others] = PROGRAMS.map(nameOf);
    copy(source, first);
    for (const name of others) symlinkSync(basename(first), place(name));
  };

  copyForEach("dist/native/ovn-ic", (name) => `bin/${name}`);
  for (const page of man) copy(page, `share/man/man${extname(page).slice(1)}/${basename(page)}`);
  copyForEach("completion/ovn-ic-tools.bash", (name) => `share/bash-completion/completions/${name}`);
  copyForEach("completion/ovn-ic-tools.fish", (name) => `share/fish/vendor_completions.d/${name}.fish`);
  copy("completion/_ovn-ic-tools", "share/zsh/site-functions/_ovn-ic-tools");
  // In /usr/local, ovn-ic.service would silently override the distribution's unit of the same name.
  for (const name of readdirSync(join(root, "contrib/systemd")))
    if (name.startsWith("ovn-ic-")) copy(`contrib/systemd/${name}`, `lib/systemd/system/${name}`);
  for (const name of DOCUMENTS)
    cpSync(join(root, name), place(`share/doc/ovn-ic-tools/${name}`), {
      recursive: true,
      // The API reference exists only after `npm run docs`, and these packages have no library.
      filter: (source) => source !== join(root, "docs/api"),
    });
  copy("dist/native/THIRD-PARTY-LICENSES.txt", "share/doc/ovn-ic-tools/THIRD-PARTY-LICENSES.txt");
}

/** Writes the checksums of all files in `directory`, for `sha256sum --check SHA256SUMS`. */
export async function writeChecksums(directory) {
  const lines = [];
  for (const name of readdirSync(directory).sort()) {
    if (name === "SHA256SUMS") continue;
    const hash = createHash("sha256");
    await pipeline(createReadStream(join(directory, name)), hash);
    lines.push(`${hash.digest("hex")}  ${name}\n`);
  }
  writeFileSync(join(directory, "SHA256SUMS"), lines.join(""));
}
