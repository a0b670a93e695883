/**
 * `ovn-ic-nbctl` and `ovn-ic-sbctl` as a program that starts as fast as those of C: for what is short. Which
 * of them it is says the name by which it is called.
 */
import "./globals.ts";
import { basename } from "pathe";
import { system } from "./system.ts";

/** A line this long has so many commands that a compiler pays. */
const LONG = 400;

if (system.words.length > LONG) system.handOver();
if (basename(system.words[0] ?? "") === "ovn-ic-sbctl") void import("#commands/sbctl/main");
else void import("#commands/nbctl/main");
