export { joinCtlCommands, splitCommandLine } from "#sandbox/command-line";
