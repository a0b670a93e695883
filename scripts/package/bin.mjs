// `npm run package:bin`: builds the standalone executable and a tarball. The tarball contains the executable,
// its symbolic links, the manual pages, the completion scripts, the systemd units and the licenses. To
// install the tarball:
//
//   tar -xzf ovn-ic-tools-VERSION-linux-x64.tar.gz --strip-components=1 -C /opt/ovn-ic-tools
import { execFileSync } from "node:child_process";
import { mkdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { epoch, layOut, packages, root, version, writeChecksums } from "./layout.mjs";

const machine = `linux-${process.env.ARCH ?? process.arch}`;
const name = `ovn-ic-tools-${version}-${machine}`;
const stage = join(root, "dist/stage");

mkdirSync(packages, { recursive: true });
layOut(join(stage, name));
execFileSync(
  "tar",
  [
    "--create",
    `--file=${join(packages, `${name}.tar.gz`)}`,
    "--use-compress-program=gzip --no-name",
    "--format=ustar",
    "--sort=name",
    `--mtime=@${epoch}`,
    "--owner=0",
    "--group=0",
    "--numeric-owner",
    "--mode=u=rwX,go=rX",
    `--directory=${stage}`,
    name,
  ],
  { stdio: "inherit" },
);
rmSync(stage, { recursive: true });
await writeChecksums(packages);
const file = `${name}.tar.gz`;
console.log(`dist/packages/${file} ${Math.ceil(statSync(join(packages, file)).size / 2 ** 20)} MiB`);
