/** Builds and parses the identity of a finding, which waivers, mutes and comparisons of two states use. */

import { createHash } from "node:crypto";
import type { Finding } from "#analysis/fixes/finding";
import type { RowRef } from "#core/model/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { getRowKey } from "./row-keys.ts";

const MAX_KEY_CHARS = 100;
const DIGEST_CHARS = 10;

/** The characters that a shell would interpret, the separator of lists (`,`), and the start of the digest (`@`). */
const RESERVED_CHARS = /[^\w.:=+/-]+/g;

/** A slash that could be mistaken for a separator, because it is not part of an IP prefix. */
const AMBIGUOUS_SLASH = /(?<![.:][\da-f]{0,4})\/|\/(?!\d)/i;

/**
 * Returns the identity of a finding. By default, it is derived from the natural keys of the finding's rows
 * (see `row-keys.ts`). A check that can report several findings about the same rows must distinguish them
 * with `Finding.key`.
 */
export function identifyFinding(deployment: DeploymentState, code: string, finding: Finding): string {
  const { zone, rows, key = [rows], isShared = false } = finding;
  const segments = zone === null || isShared ? [] : [zone];
  let previous = [...segments];
  for (const part of key) {
    if (typeof part === "string") {
      segments.push(part);
      continue;
    }
    for (const rowKey of listSortedKeys(deployment, zone, [part].flat())) {
      for (const segment of omitCommonStart(rowKey, previous)) segments.push(segment);
      previous = rowKey;
    }
  }
  return formatIdentity(code, segments);
}

function listSortedKeys(
  deployment: DeploymentState,
  zone: string | null,
  rows: readonly RowRef[],
): string[][] {
  return rows.map((row) => getRowKey(deployment, zone, row)).sort();
}

/** Omits the zone and the router of a row if the previous row has the same ones. */
function omitCommonStart(key: readonly string[], previous: readonly string[]): readonly string[] {
  if (key[0] !== previous[0]) return key;
  return key.slice(key[1] === previous[1] ? 2 : 1);
}

/**
 * Joins a code and a key into one word that needs no quoting in a shell. If characters must be replaced or omitted,
 * a digest of the whole key is appended, so that different keys have different identities.
 */
export function formatIdentity(code: string, segments: readonly string[]): string {
  if (segments.length === 0) return code;
  const key = segments.join("/");
  const readable = key.replace(RESERVED_CHARS, "_").slice(0, MAX_KEY_CHARS);
  if (readable === key && !segments.some((segment) => AMBIGUOUS_SLASH.test(segment))) return `${code}:${key}`;
  const digest = createHash("sha256").update(JSON.stringify(segments)).digest("hex");
  return `${code}:${readable}@${digest.slice(0, DIGEST_CHARS)}`;
}

/** Returns the code at the start of an identity. Returns undefined for any other text, including a bare code. */
export function findIdentityCode(text: string): string | undefined {
  return /^(IC\d{4}):/.exec(text)?.[1];
}
