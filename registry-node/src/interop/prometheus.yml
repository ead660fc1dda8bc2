# The test checks only target discovery, not scraping.
global:
  scrape_interval: 1h

scrape_configs:
  - job_name: eureka
    eureka_sd_configs:
      - server: http://10.0.0.10:8500/eureka
        refresh_interval: 1s
    relabel_configs:
      - source_labels: [__meta_eureka_app_name, __meta_eureka_app_instance_status]
        regex: FLEET;UP
        action: keep

  - job_name: dns
    dns_sd_configs:
      - names: [_fleet._tcp.service.consul]
        refresh_interval: 1s
