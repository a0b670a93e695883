// `npm run package:deb`: builds a Debian package for this architecture. Requires debhelper. DEBFULLNAME and
// DEBEMAIL set the maintainer.
import { execFileSync, spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { epoch, layOut, packages, root, version, writeChecksums } from "./layout.mjs";

const { DEBFULLNAME = "ovn-ic-tools", DEBEMAIL = "ovn-ic-tools@localhost" } = process.env;
const maintainer = `${DEBFULLNAME} <${DEBEMAIL}>`;
// debhelper fails in a directory whose path has a space, as that of the checkout can.
const stage = mkdtempSync(join(tmpdir(), "ovn-ic-tools-deb-"));
process.once("exit", () => rmSync(stage, { recursive: true, force: true }));
const debian = join(stage, "debian");

/**
 * Adapts the systemd unit for Debian. Debian's ovn-ic package already owns the name ovn-ic.service, and that
 * service must not run at the same time as this package's service.
 */
function unit() {
  const text = readFileSync(join(root, "contrib/systemd/ovn-ic.service"), "utf8")
    .replace(/^# The controller .*\n/, "# The controller of this availability zone: ovn-ic-tools(8).\n")
    .replace("/usr/local/bin/ovn-ic ", "/usr/lib/ovn-ic-tools/bin/ovn-ic ")
    .replace(/^After=.*$/m, "$& ovn-ic.service\nConflicts=ovn-ic.service");
  for (const part of ["=/usr/lib/ovn-ic-tools/bin/ovn-ic ", "\nConflicts="])
    if (!text.includes(part)) throw new Error(`contrib/systemd/ovn-ic.service: cannot insert ${part.trim()}`);
  return text;
}

layOut(join(stage, "tree"));
cpSync(join(import.meta.dirname, "debian"), debian, { recursive: true });
const control = readFileSync(join(debian, "control"), "utf8");
writeFileSync(join(debian, "control"), control.replace("@MAINTAINER@", maintainer));
writeFileSync(join(stage, "tree/lib/systemd/system/ovn-ic-tools.service"), unit());
// In a Debian version, a tilde makes a pre-release sort before the final release.
const debianVersion = `${version.replace("-", "~")}-1`;
const date = new Date(epoch * 1000).toUTCString().replace("GMT", "+0000");
writeFileSync(
  join(debian, "changelog"),
  `ovn-ic-tools (${debianVersion}) unstable; urgency=medium

  * For the changes, see /usr/share/doc/ovn-ic-tools/changelog.gz.

 -- ${maintainer}  ${date}
`,
);

execFileSync("find", [stage, "-exec", "touch", "--no-dereference", `--date=@${epoch}`, "{}", "+"]);
// debhelper requires root unless its caller passes on the field Rules-Requires-Root, as dpkg-buildpackage does.
const env = {
  ...process.env,
  DEB_RULES_REQUIRES_ROOT: "no",
  SOURCE_DATE_EPOCH: String(epoch),
  OUTPUT_DIRECTORY: packages,
};
mkdirSync(packages, { recursive: true });
console.log("Compressing the Debian package, which can take a few minutes");
const build = spawnSync("debian/rules", ["binary"], {
  cwd: stage,
  env,
  stdio: ["ignore", "ignore", "inherit"],
});
if (build.status !== 0) {
  const reason = build.error?.message ?? "debhelper failed";
  console.error(`package:deb: cannot build in ${tmpdir()}: ${reason}; set TMPDIR to use another directory`);
  process.exit(1);
}
await writeChecksums(packages);
for (const file of readdirSync(packages).filter((name) => name.includes(`_${debianVersion}_`)))
  console.log(`dist/packages/${file} ${Math.ceil(statSync(join(packages, file)).size / 2 ** 20)} MiB`);
