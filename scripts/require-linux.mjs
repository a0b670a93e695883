// Stops an npm script on a system other than Linux. It is not a shell script, because Windows has no bash.
if (process.platform !== "linux") {
  console.error(`ovn-ic-tools: cannot run on ${process.platform}: the toolkit requires Linux`);
  console.error("hint: open the checkout in its dev container (.devcontainer), or use a Linux VM");
  process.exit(1);
}
