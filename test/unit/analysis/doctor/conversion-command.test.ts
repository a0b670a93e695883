import { expect, test } from "vitest";
import { buildConversionCommand } from "#analysis/fixes/fixes";
import { formatCommandLine } from "#core/util/printable";

test.each([
  ["unix:/run/ovn/db.sock", "ovsdb-client convert unix:/run/ovn/db.sock new.ovsschema"],
  [
    "ssl:192.0.2.1:6645",
    "ovsdb-client -p <KEY> -c <CERTIFICATE> -C <CA> convert ssl:192.0.2.1:6645 new.ovsschema",
  ],
])("the conversion of %s is %s", (remote, command) => {
  expect(formatCommandLine(buildConversionCommand(remote, "new.ovsschema"))).toBe(command);
});
