# Example configuration for two zones. The rules and the dashboard depend on the job names. A longer scrape interval delays
# the alerts; the monitor's must not exceed 15 s. To scrape a target by a DNS name, pass that name to its --metrics-host.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [ovn-ic.rules.yml]
scrape_configs:
  # ovn-icctl monitor --metrics-listen=ADDRESS:9477. One covers the deployment, and a second adds redundancy.
  - job_name: ovn-ic-monitor
    scrape_interval: 5s
    static_configs:
      - targets: ["192.0.2.10:9477", "198.51.100.10:9477"]

  # ovn-icctl gateway ping --watch --metrics-listen=ADDRESS:9478, on every gateway, including the standbys.
  - job_name: ovn-ic-gateway-ping
    scrape_interval: 2s
    static_configs:
      - targets: ["192.0.2.21:9478", "192.0.2.22:9478", "198.51.100.21:9478", "198.51.100.22:9478"]

  # ovn-ic --metrics-listen=ADDRESS:9476, including the standbys. Omit the zones that run OVN's controller.
  - job_name: ovn-ic
    static_configs:
      - targets: ["192.0.2.11:9476", "192.0.2.12:9476"]
        labels: { zone: az1 }
      - targets: ["198.51.100.11:9476"]
        labels: { zone: az2 }
