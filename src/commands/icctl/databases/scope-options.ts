// The options that restrict a command to some routing domains.

import type { Command } from "commander";
import { collectNames } from "#commands/shared/names";
import type { DomainSelector } from "#deployment/state/deployment-scope";

export interface ScopeOptions {
  readonly switch?: readonly string[];
  readonly router?: readonly string[];
}

/** Adds `--switch` and `--router`. `readDeployment` evaluates them. */
export function addScopeOptions(command: Command): Command {
  return command
    .option(
      "--switch <SWITCHES>",
      "Only these transit switches, transit routers or tenants; repeatable, comma-separated",
      collectNames,
    )
    .option(
      "--router <[ZONE/]ROUTERS>",
      "Only the tenants of these logical routers; repeatable, comma-separated",
      collectNames,
    );
}

/** Returns the routing domains that the options select, or null for the whole deployment. */
export function toDomainSelector({ switch: switches, router: routers }: ScopeOptions): DomainSelector | null {
  return switches === undefined && routers === undefined ? null : { switches, routers };
}
