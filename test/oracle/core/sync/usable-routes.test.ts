// Compares the routes that `ic-route-usable-only` advertises with the routes that ovn-northd installs.
import { expect, it, onTestFinished } from "vitest";
import { startLab } from "#test/harness/lab/releases";
import { ATTACHED_TOPOLOGY, rawRouteCommands, setZoneOption } from "#test/harness/lab/topology";
import { INSTALL_TIMEOUT_MS } from "#test/harness/programs/debian";

const withBfd = (host: number) => `bfd={az1 BFD dst_ip=10.0.1.${host}}`;

/** The other columns of the static routes. The prefix of the route at index N is 172.16.N.0/24. */
const ROUTES = [
  "nexthop=10.0.1.9",
  "nexthop=discard",
  `nexthop=10.0.1.11 ${withBfd(11)}`,
  `nexthop=10.0.1.12 ${withBfd(12)}`,
  `nexthop=10.0.1.13 ${withBfd(13)}`,
  `nexthop=10.0.1.9 ${withBfd(14)}`,
  "nexthop=10.9.9.9",
  "nexthop=10.9.9.9 output_port=lr1-ls",
  "nexthop=10.0.1.9 output_port=missing",
  "nexthop=10.9.9.9 output_port=lr1-v6",
  `nexthop='"fd01:1::9"'`,
];

it.each([
  ["23.03.1", [0, 1, 2, 3, 5, 7]],
  ["sid", [0, 1, 2, 3, 5, 7, 10]],
] as const)(
  "advertises exactly the static routes that ovn-northd %s installs",
  async (release, expected) => {
    const lab = await startLab(release);
    onTestFinished(() => lab.stop());
    await lab.reset();
    await lab.startControllers(() => "ovn-ic-tools");
    const setStatus = (host: number, status: string) =>
      `az1.sb set BFD {az1.sb BFD dst_ip=10.0.1.${host}} status=${status}`;
    const steps = [
      ...ATTACHED_TOPOLOGY,
      [
        "az1 lrp-add lr1 lr1-v6 aa:aa:aa:aa:01:02 fd01:6::1/64",
        "az1 lrp-set-gateway-chassis lr1-ls gw1",
        "az1 lrp-set-gateway-chassis lr1-ts1 gw1",
        ...[11, 12, 13, 14].map((host) => `az1 create BFD logical_port=lr1-ls dst_ip=10.0.1.${host}`),
      ],
      rawRouteCommands("az1", "lr1", ...ROUTES.map((columns, n) => `ip_prefix=172.16.${n}.0/24 ${columns}`)),
      ["az1.sb set Port_Binding cr-lr1-ts1 chassis={az1.sb Chassis name=gw1}"],
      // The controller starts to monitor the BFD table only now.
      [setZoneOption("az1", "ic-route-usable-only=true")],
      [setStatus(11, "up"), setStatus(12, "init")],
    ];
    for (const commands of steps) {
      await lab.run(commands);
      await lab.settle();
    }
    const listIndexes = (text: string) =>
      [...new Set(Array.from(text.matchAll(/172\.16\.(\d+)\.0\/24/g), ([, n]) => Number(n)))].sort(
        (left, right) => left - right,
      );
    const advertised = (await lab.rows()).filter((row) => row.startsWith("ic.sb Route"));
    expect(listIndexes(await lab.query("az1.sb lflow-list lr1"))).toEqual(expected);
    expect(listIndexes(advertised.join())).toEqual(expected);
  },
  INSTALL_TIMEOUT_MS,
);
