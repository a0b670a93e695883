/**
 * Builds the comment that a server logs with each administrative write (RFC 7047 §5.2.9), so that
 * `ovsdb-tool show-log` shows who made it.
 */

import { AsyncLocalStorage } from "node:async_hooks";
import { hostname } from "node:os";
import { toPrintable } from "../util/printable.ts";
import { redactUrls } from "../util/secrets.ts";
import { getUserName } from "../util/user-name.ts";

/** A change can have thousands of transactions, and each of them stores the comment. */
const MAX_TEXT_CHARS = 900;
const MAX_WAIVERS_CHARS = 10_000;
const MAX_NAME_CHARS = 100;

/** The change to which a transaction belongs. */
export interface CommentedChange {
  /** The text of the user, such as a commit and its author. */
  readonly text: string | undefined;
  /** Returns undefined while the change has no plan yet. */
  getPlanDigest(): string | undefined;
  /** Describes each waiver that the plan uses. */
  listWaivers(): readonly string[];
}

/** A change also writes in its probes and rollbacks, and several changes can share their connections. */
const currentChange = new AsyncLocalStorage<CommentedChange>();

let commandLine: string | undefined;

/** Sets the command line with which all later comments of the process begin. */
export function setCommentedCommand(text: string): void {
  commandLine = text;
}

/** Makes each transaction that `work` starts name the change. */
export function withChangeComment<R>(change: CommentedChange, work: () => R): R {
  return currentChange.run(change, work);
}

/**
 * Returns the comment for a transaction that is about to be sent. It has one line, and no password of a URL.
 *
 * @example getTransactionComment(); // "ovn-icctl: detach az1/lr1 ts1 (user ops as root, host h1, plan 5b1f…)"
 */
export function getTransactionComment(): string {
  const change = currentChange.getStore();
  const digest = change?.getPlanDigest();
  const facts = [
    `user ${toPrintable(describeUser(), MAX_NAME_CHARS)}`,
    `host ${toPrintable(hostname(), MAX_NAME_CHARS)}`,
    ...(digest === undefined ? [] : [`plan ${digest}`]),
  ];
  // Each part has its own limit, so that a long command line cannot displace the user's text.
  const parts = [commandLine, change?.text].flatMap((part) =>
    part ? toPrintable(redactUrls(part), MAX_TEXT_CHARS) : [],
  );
  const waivers = (change?.listWaivers() ?? []).map((waiver) => `; waiver ${redactUrls(waiver)}`).join("");
  return `${parts.join("; ") || "ovn-ic-tools"}${toPrintable(waivers, MAX_WAIVERS_CHARS)} (${facts.join(", ")})`;
}

/** Like `getTransactionComment`, as an operation of a `transact` request. */
export function createCommentOperation(): { readonly op: "comment"; readonly comment: string } {
  return { op: "comment", comment: getTransactionComment() };
}

function describeUser(): string {
  const [user, original] = [getUserName(), process.env["SUDO_USER"]];
  return original && original !== user ? `${original} as ${user}` : user;
}
