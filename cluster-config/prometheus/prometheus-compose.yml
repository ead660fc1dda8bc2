# Prometheus configuration for the nodes of docker-compose.yml (--profile observe). prometheus.yml has more comments,
# and is for nodes that run as processes on one machine.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - /etc/prometheus/alerts.yml

scrape_configs:
  # The registry itself.
  - job_name: registry
    file_sd_configs:
      - files: [/etc/prometheus/targets.yml] # cluster-config/docker/targets-three.yml or -five.yml

  # Registered instances that have an endpoint named "metrics".
  - job_name: registered
    http_sd_configs:
      - url: http://n1:7501/prometheus/sd?namespace=*&endpoint=metrics&filter=alive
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
