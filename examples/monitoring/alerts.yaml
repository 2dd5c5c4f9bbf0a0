# For Prometheus: rule_files: [alerts.yaml]. docs/runbook.md says what each check means.
groups:
  - name: community_core
    rules:
      - alert: CommunityCoreError
        expr: community_core_level == 2
        for: 5m
        labels: { severity: page }
        annotations:
          summary: "{{ $labels.check }} of {{ $labels.object }} in database {{ $labels.database }} needs attention"
          runbook: docs/runbook.md
      - alert: CommunityCoreWarning
        expr: community_core_level == 1
        for: 1h
        labels: { severity: ticket }
        annotations:
          summary: "{{ $labels.check }} of {{ $labels.object }} in database {{ $labels.database }}"
          runbook: docs/runbook.md
      - alert: CommunityCoreSilent
        expr: absent(community_core_level{check="extension"})
        for: 15m
        labels: { severity: page }
        annotations:
          summary: "No metrics of community_core arrive"
          runbook: docs/runbook.md
