// Formats a manifest as YAML. This is a separate module so that the YAML library is loaded only when needed.

import { stringify } from "yaml";

/** Formats a manifest without anchors and aliases, through which an edit of one object would change others. */
export function toYaml(manifest: object): string {
  return stringify(manifest, { lineWidth: 0, aliasDuplicateObjects: false });
}
