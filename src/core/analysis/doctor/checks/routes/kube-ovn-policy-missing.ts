import { defineDiversionCheck } from "#core/analysis/doctor/framework/diversion-check";

export const kubeOvnPolicyMissing = defineDiversionCheck({
  code: "IC0632",
  name: "kube-ovn-policy-missing",
  severity: "error",
  predictsLoss: true,
  title: "kube-ovn has not added the allow policy for a learned route",
  reports: "kube-ovn",
});
