# Example scrape configuration for two zones. Each controller runs with --metrics-listen=ADDRESS:9476.
scrape_configs:
  - job_name: ovn-ic
    static_configs:
      - targets: ["192.0.2.11:9476", "192.0.2.12:9476"]
        labels: { zone: az1 }
      - targets: ["198.51.100.11:9476"]
        labels: { zone: az2 }
rule_files: [ovn-ic.rules.yml]
