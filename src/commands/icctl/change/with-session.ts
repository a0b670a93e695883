import { OvsdbError } from "ovsdb-client-ts";
import { getConnections } from "#commands/shared/databases/connections";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { CommandError } from "#commands/shared/index";
import { addClosingNote, TerminalError } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { ProblemError } from "#core/util/problem";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import { IncrementalLoader } from "#deployment/state/incremental-loader";
import type { IcTableSelection, SessionSettings } from "#operations/pipeline/index";
import { ChangeSession, listWaivedZones } from "#operations/pipeline/index";
import { setUpV8 } from "#platform/v8-tuning";
import type { CtlTargets } from "../databases/ctl-target.ts";
import { addHintTarget, getCtlTargets } from "../databases/ctl-target.ts";
import { describeStoredState } from "../format/stored-state.ts";
import type { WriteOptions } from "./options.ts";

/** The part of a deployment that a command needs. */
export interface SessionPart {
  /** Only these tables of the IC databases, and no zone databases. */
  readonly icTables?: IcTableSelection;
  /** The routing domains to read at first. The pipeline adds those that the edits need. */
  readonly domains?: DomainSelector;
  /** Whether the command can work without the IC databases. */
  readonly isIcOptional?: boolean;
  /** Whether the command only reads. */
  readonly isReadOnly?: boolean;
}

/**
 * Connects to the databases that the options select, runs `work` and disconnects.
 *
 * @param part what `work` needs; default: the interconnection
 * @throws ProblemError if the options are invalid or an IC database cannot be read. An `OvsdbError` is
 * converted to a `CommandError`.
 */
export async function withChangeSession<T>(
  options: WriteOptions,
  work: (session: ChangeSession, ctlTargets: CtlTargets) => Promise<T>,
  { isReadOnly = false, ...part }: SessionPart = {},
): Promise<T> {
  setUpV8();
  const isWrite = options.dryRun !== true && !isReadOnly;
  const settings = { ...getConnections(), waivedZones: listWaivedZones(options.allow), ...part };
  const session = await (options.from === undefined
    ? openLiveSession(options, isWrite, settings)
    : openStoredSession(options.from, isWrite, settings));
  const ctlTargets = session.storedState
    ? { zones: [] }
    : getCtlTargets(session.endpoints, session.deployment());
  try {
    return await work(session, ctlTargets);
  } catch (error) {
    // An error that precedes the plan can be due to the age of the files, which only a plan states.
    if (session.storedState !== null && !(error instanceof CommandError))
      addClosingNote(
        `note: the rows come from ${describeStoredState(session.storedState)}; newer rows are not known`,
      );
    if (error instanceof ProblemError)
      throw new TerminalError(error, (hint) => addHintTarget(hint, ctlTargets));
    throw error instanceof OvsdbError ? new CommandError(error.message) : error;
  } finally {
    await session.close();
  }
}

async function openLiveSession(
  options: WriteOptions,
  isWrite: boolean,
  settings: SessionSettings,
): Promise<ChangeSession> {
  const endpoints = await selectDeployment(options, isWrite ? "write" : "read");
  showProgress("Reading the databases");
  return ChangeSession.open(endpoints, settings);
}

async function openStoredSession(
  paths: readonly string[],
  isWrite: boolean,
  settings: SessionSettings,
): Promise<ChangeSession> {
  if (isWrite)
    throw new CommandError("--from requires --dry-run, because files can be used only to plan a change", {
      hints: ["to change the live databases, omit --from"],
    });
  showProgress("Reading the files");
  const { readFilesOnce } = await import("../files/dump-files.ts");
  return ChangeSession.openStored(await readFilesOnce(paths, false, new IncrementalLoader()), settings);
}
