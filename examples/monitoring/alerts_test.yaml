# promtool test rules alerts_test.yaml
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'community_core_level{database="a",check="extension",object="community_core"}'
        values: "0x20"
      - series: 'community_core_level{database="a",check="rules",object="forum"}'
        values: "2x20"
    alert_rule_test:
      - eval_time: 10m
        alertname: CommunityCoreError
        exp_alerts:
          - exp_labels: { severity: page, database: a, check: rules, object: forum }
            exp_annotations:
              summary: "rules of forum in database a needs attention"
              runbook: docs/runbook.md
      - eval_time: 16m
        alertname: CommunityCoreSilent
        exp_alerts: []
  - interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 16m
        alertname: CommunityCoreSilent
        exp_alerts:
          - exp_labels: { severity: page, check: extension }
            exp_annotations:
              summary: "No metrics of community_core arrive"
              runbook: docs/runbook.md
