version: 1
transit_switches:
  spare:
    other_config:
      subnet: 169.254.101.0/24
  ts1:
    shared: true
    other_config:
      subnet: 169.254.100.0/24
    assertions:
      - from: az1/lr1
        to: az2/lr2
        from_prefix: 10.0.1.0/24
        to_prefix: 10.0.2.0/24
        protocol: tcp
        port: 443
        expect: reachable
      - from: az2/lr2
        to: az1/lr1
        protocol: udp
        port: 53
        expect: unreachable
zones:
  az1:
    options:
      ic-route-adv: "true"
      ic-route-learn: "true"
    routers:
      lr1:
        transit_switches:
          ts1:
            router_port: lrp-lr1-ts1
            switch_port: lsp-ts1-lr1
            networks:
              - 169.254.100.1/24
            mac: 0a:00:a9:fe:64:01
            gateway_chassis:
              gw1: 20
              gw1b: 10
  az2:
    options:
      ic-route-adv: "true"
      ic-route-learn: "true"
      ic-route-learn-default: "true"
    routers:
      lr2:
        transit_switches:
          ts1:
            router_port: lrp-lr2-ts1
            switch_port: lsp-ts1-lr2
            networks:
              - 169.254.100.2/24
            mac: 0a:00:a9:fe:64:02
            gateway_chassis:
              gw2: 20
