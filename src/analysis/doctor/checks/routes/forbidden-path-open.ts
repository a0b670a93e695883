import { defineCheck } from "#analysis/doctor/framework/check";
import {
  excuseAwaitedPeer,
  findNewlyUnknown,
  findViolations,
} from "#analysis/doctor/shared/assertion-findings";

export const forbiddenPathOpen = defineCheck({
  code: "IC0652",
  name: "forbidden-path-open",
  subject: "tenant",
  severity: "error",
  assertionKind: "unreachable",
  title: "traffic that an assertion forbids is delivered",
  needsPaths: true,
  excuse: excuseAwaitedPeer,
  findInChange: (change) => findNewlyUnknown(change, "unreachable"),
  requires: ["icNb", "icSb"],
  find: (deployment) => findViolations(deployment, "unreachable"),
});
