import { OvsdbError } from "ovsdb-client-ts";
import type { CtlTargets } from "#commands/shared/colors";
import { getConnections } from "#commands/shared/databases/connections";
import { selectDeployment } from "#commands/shared/databases/endpoints";
import { CommandError } from "#commands/shared/index";
import { TerminalError } from "#commands/shared/output";
import { showProgress } from "#commands/shared/progress";
import { ProblemError } from "#core/util/problem";
import type { DomainSelector } from "#deployment/state/deployment-scope";
import type { IcTableSelection } from "#operations/pipeline/index";
import { ChangeSession, listWaivedZones } from "#operations/pipeline/index";
import { setUpV8 } from "#platform/v8-tuning";
import { addHintTarget, getCtlTargets } from "../databases/ctl-target.ts";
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
  const endpoints = await selectDeployment(options, options.dryRun === true || isReadOnly ? "read" : "write");
  showProgress("Reading the databases");
  const session = await ChangeSession.open(endpoints, {
    ...getConnections(),
    waivedZones: listWaivedZones(options.allow),
    ...part,
  });
  const ctlTargets = getCtlTargets(endpoints, session.deployment());
  try {
    return await work(session, ctlTargets);
  } catch (error) {
    if (error instanceof ProblemError)
      throw new TerminalError(error, (hint) => addHintTarget(hint, ctlTargets));
    throw error instanceof OvsdbError ? new CommandError(error.message) : error;
  } finally {
    await session.close();
  }
}
