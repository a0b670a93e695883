import type { RowRef } from "#core/model/index";
import type { LoadBalancer } from "#core/schema/nb";

export function loadBalancerRef({ _uuid: uuid, name }: LoadBalancer): RowRef {
  return { database: "nb", table: "Load_Balancer", uuid, name };
}
