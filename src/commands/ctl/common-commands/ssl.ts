/** The `get-ssl`, `del-ssl` and `set-ssl` commands, which manage the database server's TLS settings. */

import { CommandError } from "#commands/shared/index";
import type { AnyRow, CommandContext, CommandHandler, PrerequisiteContext } from "../command/index.ts";
import { getColumnText, getGlobalRow, monitorTable } from "../lookup/index.ts";

const DISPLAYED_COLUMNS = ["private_key", "certificate", "ca_cert", "bootstrap_ca_cert"];

export const getSsl: CommandHandler = {
  prerequisites: monitorSsl,
  run: (context) => {
    const { print } = context;
    const row = findSslRow(context);
    if (row === undefined) return;
    context.txn.verify("SSL", row._uuid, DISPLAYED_COLUMNS);
    print(`Private key: ${getColumnText(row, "private_key")}\n`);
    print(`Certificate: ${getColumnText(row, "certificate")}\n`);
    print(`CA Certificate: ${getColumnText(row, "ca_cert")}\n`);
    print(`Bootstrap: ${row.bootstrap_ca_cert === true}\n`);
  },
};

export const delSsl: CommandHandler = {
  prerequisites: monitorSsl,
  run: deleteSsl,
};

export const setSsl: CommandHandler = {
  prerequisites: monitorSsl,
  run: (context) => {
    const { args, options, schema, txn } = context;
    const [private_key = "", certificate = "", ca_cert = "", protocols, ciphers, ciphersuites] = args;
    const known = schema.tables.get("SSL")?.columns.has("ssl_ciphersuites") === true;
    if (ciphersuites !== undefined && !known) {
      throw new CommandError(
        "set-ssl: the database lacks column ssl_ciphersuites of table SSL; upgrade its schema",
      );
    }
    deleteSsl(context);
    const ssl = txn.insert("SSL", {
      private_key,
      certificate,
      ca_cert,
      bootstrap_ca_cert: options.has("bootstrap"),
      ...(protocols === undefined ? {} : { ssl_protocols: protocols }),
      ...(ciphers === undefined ? {} : { ssl_ciphers: ciphers }),
      ...(ciphersuites === undefined ? {} : { ssl_ciphersuites: ciphersuites }),
    });
    const { table, uuid } = getGlobalRow(context);
    txn.update(table, uuid, { ssl });
  },
};

function monitorSsl(context: PrerequisiteContext): void {
  monitorTable(context, "SSL", DISPLAYED_COLUMNS);
  monitorTable(context, context.globalTable, ["ssl"]);
}

/**
 * Returns the SSL row. Prefers the row that is referenced by the global table, because the server will
 * garbage-collect any other SSL row. The reference is verified when the transaction commits.
 */
function findSslRow(context: CommandContext): AnyRow | undefined {
  const { txn, destroyed } = context;
  const { table, uuid, row } = getGlobalRow(context);
  if (row !== undefined) txn.verify(table, row._uuid, ["ssl"]);
  const rows = [...txn.rows("SSL")].filter((candidate) => !destroyed.has(candidate._uuid));
  return rows.find((candidate) => candidate._uuid === txn.get(table, uuid)?.ssl) ?? rows[0];
}

function deleteSsl(context: CommandContext): void {
  const { txn } = context;
  const row = findSslRow(context);
  if (row === undefined) return;
  const { table, uuid } = getGlobalRow(context);
  txn.delete("SSL", row._uuid);
  txn.update(table, uuid, { ssl: null });
}
