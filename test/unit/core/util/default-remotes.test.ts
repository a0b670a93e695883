// The remotes that environment variables select.
import { expect, test } from "vitest";
import {
  getOvsRunDirectory,
  getRunDirectory,
  getSysconfDirectory,
  readRemoteVariable,
} from "#core/util/default-remotes";

test.each([
  ["unix:nb.sock,unix:/a/nb.sock,tcp:192.0.2.1:6641", "unix:/ovs/nb.sock,unix:/a/nb.sock,tcp:192.0.2.1:6641"],
  ["", ""],
  [undefined, undefined],
])("OVN_NB_DB=%j with OVS_RUNDIR=/ovs selects %j", (remotes, expected) => {
  expect(readRemoteVariable("nb", { OVN_NB_DB: remotes, OVS_RUNDIR: "/ovs" })).toBe(expected);
});

test.each([
  ["OVN_RUNDIR", getRunDirectory],
  ["OVS_RUNDIR", getOvsRunDirectory],
  ["OVN_SYSCONFDIR", getSysconfDirectory],
])("an empty %s counts as unset", (variable, getDirectory) => {
  expect(getDirectory({ [variable]: "" })).toBe(getDirectory({}));
  expect(getDirectory({ [variable]: "/a" })).toBe("/a");
});
