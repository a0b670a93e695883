// Formats a manifest as YAML. This is a separate module so that the YAML library is loaded only when needed.

import { stringify } from "yaml";

export function toYaml(manifest: object): string {
  return stringify(manifest, { lineWidth: 0 });
}
