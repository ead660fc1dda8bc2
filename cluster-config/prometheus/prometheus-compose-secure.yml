# The variant of prometheus-compose.yml for the secure cluster of ../docker/compose-secure.yml. The token is sent only
# to the registry, not to registered services. Its type is explicit because Prometheus 2.42 has no default in
# http_sd_configs.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - /etc/prometheus/alerts.yml

scrape_configs:
  # The registry itself.
  - job_name: registry
    scheme: https
    tls_config: { ca_file: /run/registry/ca.pem }
    authorization: { type: Bearer, credentials_file: /run/registry/prometheus.token }
    file_sd_configs:
      - files: [/etc/prometheus/targets.yml] # cluster-config/docker/targets-three.yml or -five.yml

  # Registered instances that have an endpoint named "metrics".
  - job_name: registered
    http_sd_configs:
      - url: https://n1:7501/prometheus/sd?namespace=*&endpoint=metrics&filter=alive
        refresh_interval: 15s
        tls_config: { ca_file: /run/registry/ca.pem }
        authorization: { type: Bearer, credentials_file: /run/registry/prometheus.token }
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
