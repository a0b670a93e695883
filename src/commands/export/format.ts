// A separate module, so that the YAML library is loaded on demand.

import { stringify } from "yaml";

export function toYaml(manifest: object): string {
  return stringify(manifest, { lineWidth: 0 });
}
