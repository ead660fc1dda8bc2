# Scrapes the three local nodes of ../three-nodes. For a secure cluster, see docs/operations/incidents.md.
# Validate this file with `promtool check config`, and the alerts with `promtool test rules alerts.test.yml`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The registry nodes. Use one job per cluster; the alerts expect job names that start with "registry".
  - job_name: registry
    static_configs:
      - targets: ["127.0.0.1:7501", "127.0.0.1:7502", "127.0.0.1:7503"]

  # Every registered instance of every namespace that has an endpoint named "metrics", until its lease expires. Any
  # node can serve this URL; use a load balancer if there is one. If the URL is unreachable, Prometheus keeps its last
  # list of targets.
  - job_name: registered
    http_sd_configs:
      - url: http://127.0.0.1:7501/prometheus/sd?namespace=*&endpoint=metrics&filter=alive
        refresh_interval: 15s
    relabel_configs:
      - source_labels: [__meta_registry_scheme]
        regex: (https?)
        target_label: __scheme__
      - source_labels: [__meta_registry_metadata_metrics_path]
        regex: (/.*)
        target_label: __metrics_path__
      - source_labels: [__meta_registry_namespace]
        target_label: namespace
      - source_labels: [__meta_registry_service]
        target_label: service
      - source_labels: [__meta_registry_instance_id]
        target_label: instance
      - source_labels: [__meta_registry_zone]
        target_label: zone
