# Unit tests of the alerts that take days to fire. They are separate from alerts.test.yml, whose interval would make them slow.
rule_files:
  - alerts.yml

evaluation_interval: 1h

tests:
  - name: an upgrade is finalized late, while another cluster still has an old node
    interval: 1h
    input_series:
      - series: 'registry_feature_level{job="held", instance="n1"}'
        values: '10+0x49 11+0x2'
      - series: 'registry_feature_level_supported{job="held", instance="n1"}'
        values: '11+0x52'
      - series: 'registry_feature_level{job="mixed", instance="n1"}'
        values: '10+0x52'
      - series: 'registry_feature_level_supported{job="mixed", instance="n1"}'
        values: '11+0x52'
      - series: 'registry_feature_level_supported{job="mixed", instance="n2"}'
        values: '10+0x52'
    promql_expr_test:
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryUpgradeNotFinalized"})
        eval_time: 47h
        exp_samples:
          - { labels: '{job="held", alertstate="pending"}', value: 1 }
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryUpgradeNotFinalized"})
        eval_time: 49h
        exp_samples:
          - { labels: '{job="held", alertstate="firing"}', value: 1 }
      - expr: count by (job, alertstate) (ALERTS{alertname="RegistryUpgradeNotFinalized"})
        eval_time: 51h
        exp_samples: []
