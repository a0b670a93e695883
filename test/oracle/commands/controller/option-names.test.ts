// Compares the option table with the strings in OVN's ovn-ic, so that a new option cannot go unnoticed.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IC_OPTIONS } from "#core/schema/keys/index";
import { ensureOvnRoot, INSTALL_TIMEOUT_MS, isAtLeast } from "#test/harness/programs/ovn-releases";
import { selectReleases } from "#test/harness/select-releases";

/** The implemented names that are not options of NB_Global, a router or a router port. */
const OTHER_NAMES = new Set([
  // Command line options and control commands
  "ic-nb-db",
  "ic-sb-db",
  "ic-nb-connection-status",
  "ic-sb-connection-status",
  // Keys of address sets, routes and switches
  "ic-adv",
  "ic-learnt",
  "ic-learned-route",
  "ic-vxlan_mode",
]);

test.each(selectReleases("23.03.1", "25.03.0", "sid"))(
  "the ic-* options in ovn-ic of %s are those of the option table",
  { timeout: INSTALL_TIMEOUT_MS },
  (release) => {
    const executable = readFileSync(join(ensureOvnRoot(release), "usr/bin/ovn-ic"), "latin1");
    const names = new Set(executable.match(/(?<![\w-])ic-[a-z][\w-]+(?=\0)/g));
    const expected = [...IC_OPTIONS].flatMap(([name, { since }]) =>
      since !== "extension" && isAtLeast(release, since) ? name : [],
    );
    expect([...names].filter((name) => !OTHER_NAMES.has(name)).sort()).toEqual(expected.sort());
  },
);
