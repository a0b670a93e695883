/** The formats of the files in which a monitor keeps its history; see FILES in ovn-icctl-monitor(8). */
import type { IncidentRecord, RecordedTenant, StoredHistory } from "#analysis/monitoring/index";
import { HISTORY_LIMITS } from "#analysis/monitoring/index";
import type { PathSet } from "#analysis/paths/paths";
import type { MonitorGap } from "#analysis/topology/incidents";
import { is } from "#core/util/arguments";
import { SEVERITIES } from "#core/util/severity";
import type { StateFormat } from "./state-file.ts";
import { parseStateJson } from "./state-file.ts";
import { NETWORKS, TIME } from "./state-rules.ts";

const VERSION = 1;

interface Versioned {
  readonly version: number;
}

/** Shows that a monitor was running after it had last changed its history. */
export interface Heartbeat {
  /** The `savedAt` of the history that was current then. */
  readonly savedAt: string;
  readonly aliveAt: string;
  /** See `DeploymentIdentity.zoneRows`. */
  readonly zoneRows?: readonly string[];
}

const TEXT = is.required(is.string);
const NAMES = is.required(is.array(is.string));
const INCIDENT = is.object<IncidentRecord>({
  finding: is.required(
    is.object<IncidentRecord["finding"]>({
      id: is.name,
      code: is.name,
      severity: is.required(is.oneOf(...SEVERITIES)),
      text: TEXT,
    }),
  ),
  zone: is.required(is.nullable(is.string)),
  zones: NAMES,
  tenants: NAMES,
  sharedTransits: is.array(is.string),
  isTenantFault: is.required(is.boolean),
  start: is.required(TIME),
  startedAfter: is.nullable(TIME),
  end: is.required(is.nullable(TIME)),
  endedAfter: TIME,
  reason: is.required(is.nullable(is.oneOf("repaired", "muted", "retired"))),
  count: is.required(is.number),
  occurrence: is.object<NonNullable<IncidentRecord["occurrence"]>>({
    code: is.name,
    zones: NAMES,
    transits: NAMES,
    tenants: is.array(
      is.object<RecordedTenant>({ transit: TEXT, tenantName: TEXT, zone: TEXT, router: TEXT }),
    ),
    paths: is.required(is.array(is.object<PathSet>({ sources: NETWORKS, destinations: NETWORKS }))),
    causes: NAMES,
    since: is.required(is.nullable(TIME)),
    lastSeenAt: TIME,
  }),
});
const HISTORY = is.object<StoredHistory & Versioned>({
  version: is.required(is.number),
  savedAt: is.required(TIME),
  completeSince: is.required(TIME),
  gaps: is.required(is.array(is.object<MonitorGap>({ start: is.required(TIME), end: is.required(TIME) }))),
  incidents: is.required(is.array(INCIDENT)),
});
const HEARTBEAT = is.object<Heartbeat & Versioned>({
  version: is.required(is.number),
  savedAt: is.required(TIME),
  aliveAt: is.required(TIME),
  zoneRows: is.array(is.string),
});

/** The file of the incidents. It is written only when they change, and at the stop. */
export const INCIDENT_FORMAT: StateFormat<StoredHistory> = {
  extension: "incidents",
  subject: "incidents",
  // A character takes up to three bytes, and the rest is room for the gaps.
  maxBytes: 4 * HISTORY_LIMITS.chars,
  decode: (text) => parseStateJson<StoredHistory>(text, VERSION, HISTORY),
  encode,
};

/** The file of the heartbeat. It is separate, so that an idle monitor does not write all incidents again. */
export const HEARTBEAT_FORMAT: StateFormat<Heartbeat> = {
  extension: "alive",
  subject: "run times",
  maxBytes: 1024 * 1024,
  decode: (text) => parseStateJson<Heartbeat>(text, VERSION, HEARTBEAT),
  encode,
};

function encode(content: object): { text: string } {
  return { text: `${JSON.stringify({ version: VERSION, ...content })}\n` };
}
