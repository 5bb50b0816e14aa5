# A Prometheus rule file. docs/monitoring.md has a runbook entry for each alert.
#
# "max by" drops the labels of the pod, and max_over_time bridges the gap of a leader election, so that a restart of the hub neither repeats
# an alert nor resets its "for". An alert therefore resolves two minutes after its cause.
groups:
  - name: wheelwright
    rules:
      - alert: WheelwrightRolloutFailed
        expr: |
          label_replace(max by (namespace, name) (max_over_time(wheelwright_application_state{state=~"Failed|RolledBack"}[2m])), "kind", "application", "", "")
          or label_replace(max by (namespace, name) (max_over_time(wheelwright_changeorder_state{state=~"Failed|RolledBack"}[2m])), "kind", "changeorder", "", "")
        labels: {severity: critical}
        annotations:
          summary: A change failed or was rolled back.
          description: "For the cause, run: wheel why {{ $labels.kind }} {{ $labels.name }} -n {{ $labels.namespace }}"
      - alert: WheelwrightNotReady
        expr: |
          label_replace(max by (namespace, name) (max_over_time(wheelwright_application_state{state=~"Blocked|Degraded|Unknown"}[2m])), "kind", "application", "", "")
          or label_replace(max by (namespace, name) (max_over_time(wheelwright_space_state{state="Blocked"}[2m])), "kind", "space", "", "")
          or label_replace(max by (namespace, name) (max_over_time(wheelwright_changeorder_state{state=~"Blocked|Unknown"}[2m])), "kind", "changeorder", "", "")
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A delivery is blocked, has become unhealthy, or has unreachable clusters.
          description: "For the cause, run: wheel why {{ $labels.kind }} {{ $labels.name }} -n {{ $labels.namespace }}"
      - alert: WheelwrightApprovalWaiting
        expr: |
          max by (namespace, name, stage) (max_over_time(wheelwright_changeorder_waiting{gate="Approval"}[2m]))
          or max by (namespace, repository, package) (max_over_time(wheelwright_package_proposed_revisions[2m]))
        for: 1h
        labels: {severity: info}
        annotations:
          summary: A change has waited for approval for an hour.
          description: >-
            {{ if $labels.package }}Package {{ $labels.package }}{{ else }}Stage {{ $labels.stage }} of ChangeOrder {{ $labels.name }}{{ end }}
            in namespace {{ $labels.namespace }} needs approval.
      - alert: WheelwrightDeletionWaiting
        expr: max by (kind, namespace, name, reason) (max_over_time(wheelwright_deletion_waiting[2m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A deletion waits for confirmation or for a cluster.
          description: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} waits with reason {{ $labels.reason }}."
      - alert: WheelwrightSourceStale
        expr: |
          time() - max by (namespace, name) (max_over_time(wheelwright_source_last_fetch_timestamp_seconds[2m]))
            > 3 * max by (namespace, name) (max_over_time(wheelwright_source_poll_interval_seconds[2m]))
          or max by (namespace, name) (max_over_time(wheelwright_source_state{state=~"GitFailed|InvalidSource|DependencyFailed"}[2m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A Space cannot fetch or publish its source.
          description: "Space {{ $labels.namespace }}/{{ $labels.name }} keeps its last good revision. Its condition SourceReady has the cause."
      - alert: WheelwrightNoLeader
        expr: absent(wheelwright_hub_leader)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No hub manager is the leader, or Prometheus cannot scrape it.
          description: Workloads keep running, but no change is delivered and the other alerts cannot fire.
