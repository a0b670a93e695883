// Writing YAML: loaded only then.

import { stringify } from "yaml";

export function toYaml(manifest: object): string {
  return stringify(manifest, { lineWidth: 0 });
}
