// What a command of ovn-ic-nbctl would bring about, without running it.

import { TransactionError } from "ovsdb-client-ts";
import { simulateIcChange } from "#core/admin/simulate-ic-change";
import type { FleetState } from "#core/state/fleet-state";
import { applyCommandText } from "../ctl/modes/external-transaction.ts";
import { nbctl } from "../nbctl/program.ts";
import { CommandError } from "../shared/index.ts";

/**
 * The world after a command, and after what controllers make of it.
 *
 * @param line as it is typed, without the program's name
 * @throws CommandError as the program does
 */
export async function simulateNbctlCommand(fleet: FleetState, line: string): Promise<FleetState> {
  try {
    return await simulateIcChange(fleet, (transaction, schema) =>
      applyCommandText(nbctl, line, transaction, schema),
    );
  } catch (error) {
    if (error instanceof TransactionError) throw new CommandError(error.message);
    throw error;
  }
}
