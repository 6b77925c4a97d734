# When somebody has to look, and the page of docs/runbooks that says what to do then.
#
# `critical` is worth waking somebody: clients are refused, or data is in danger. `warning` can wait
# for the morning. What a restart or a short cut does is over before `for` is. alerts_test.yml shows
# each alert firing and not firing: `promtool test rules config/prometheus/alerts_test.yml`.

groups:
  - name: requests
    rules:
      - alert: MeridianProcessDown
        expr: up{job=~"meridian-.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} does not answer. Another failure may cost a quorum.
          runbook: docs/runbooks/a-node-is-down.md

      - alert: MeridianQuorumLost
        expr: max by (region) (meridian_node_serves) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            Some keys cannot be read in {{ $labels.region }}: too few of their replicas are up.
          runbook: docs/runbooks/a-node-is-down.md

      # The alert above needs a node that still answers.
      - alert: MeridianAllNodesDown
        expr: max by (region) (up{job="meridian-node"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No node of {{ $labels.region }} answers, so it serves no client.
          runbook: docs/runbooks/a-node-is-down.md

      - alert: MeridianNodeNotReady
        expr: meridian_node_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} runs but does not serve: it waits for its disk, or to join the
            ring.
          runbook: docs/runbooks/a-process-does-not-start.md

      - alert: MeridianProcessRestarts
        expr: changes(process_start_time_seconds{job=~"meridian-.*"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} was started {{ $value }} times in half an hour. Its log says why
            it exits.
          runbook: docs/runbooks/a-process-does-not-start.md

      # A status has no series before the first request that ends with it.
      - alert: MeridianRequestsFail
        expr: >-
          sum by (region)
          (rate(meridian_node_requests_total{status=~"overloaded|timeout|unavailable"}[5m]))
          / sum by (region) (rate(meridian_node_requests_total[5m])) > 0.02
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value | humanizePercentage }} of the requests in {{ $labels.region }} fail: nodes
            are down, slow or full, or a region that they wait for is.
          runbook: docs/runbooks/a-node-is-down.md

      - alert: MeridianHintsDoNotDrain
        expr: meridian_node_hints_oldest_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} has held hints for another node for
            {{ $value | humanizeDuration }}. Hint storage is limited.
          runbook: docs/runbooks/hints-do-not-drain.md

      - alert: MeridianDiskNearlyFull
        expr: meridian_node_disk_room > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.process }} is nearly full: the node refuses new values."
          runbook: docs/runbooks/a-disk-is-full.md

      - alert: MeridianDiskHangs
        expr: meridian_node_disk_hung > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.process }} hangs: the node no longer counts as a replica."
          runbook: docs/runbooks/a-disk-hangs.md

      - alert: MeridianDiskFills
        expr: >-
          predict_linear(meridian_node_disk_free_bytes[6h], 4 * 86400) < 0
          and on (process) time() - process_start_time_seconds > 21600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk of {{ $labels.process }} will be full within four days at this rate. `meridian
            status` says whether a region or a node that is away makes it grow.
          runbook: docs/runbooks/a-disk-is-full.md

      - alert: MeridianCutBudgetHalfUsed
        expr: >-
          max by (region) (meridian_node_stable_cut_held_bytes
          / (meridian_node_stable_cut_budget_bytes > 0)) >= 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Logs in {{ $labels.region }} have used half of their budget. `meridian status` shows
            what blocks garbage collection.
          runbook: docs/runbooks/a-region-stays-away.md

      - alert: MeridianRegionAway
        expr: max(meridian_node_stable_cut_region_away) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A region is away, and reads at each_quorum are refused. `meridian status` names it.
          runbook: docs/runbooks/a-region-stays-away.md

      - alert: MeridianChangeDoesNotEnd
        expr: max by (region) (meridian_node_ring_stage) > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: >-
            For an hour {{ $labels.region }} has been changing its topology. Reads and writes
            continue.
          runbook: docs/runbooks/a-change-does-not-end.md

  - name: regions
    rules:
      # Where there are only two regions, a cut between them looks the same.
      - alert: MeridianRegionLost
        expr: min by (origin) (meridian_gateway_lag_unknown) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            No other region hears from {{ $labels.origin }}: it is lost or cut off, and its clients
            may have to fail over.
          runbook: docs/runbooks/a-region-is-lost.md

      # 0 while the lag is unknown, which is the next alert.
      - alert: MeridianLagGrows
        expr: >-
          max by (region, origin)
          (meridian_gateway_lag_seconds * (1 - meridian_gateway_lag_unknown)) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.region }} is {{ $value | humanizeDuration }} behind {{ $labels.origin }}.
          runbook: docs/runbooks/lag-grows.md

      - alert: MeridianLagUnknown
        expr: max by (region, origin) (meridian_gateway_lag_unknown) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.region }} does not hear from {{ $labels.origin }}: its replication lag is
            unknown.
          runbook: docs/runbooks/lag-grows.md

      - alert: MeridianLinkDown
        expr: meridian_link_connected == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} has no connection to {{ $labels.peer }}. Pending writes are sent
            when it reconnects.
          runbook: docs/runbooks/lag-grows.md

      - alert: MeridianRegionsNotCompared
        expr: max by (region, with) (meridian_gateway_region_audit_age_seconds) > 900
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.region }} and {{ $labels.with }} were last compared
            {{ $value | humanizeDuration }} ago. That needs a link, and nodes that answer.
          runbook: docs/runbooks/lag-grows.md

  # Only where there are keys. Once it has ended Prometheus cannot read the process any more.
  - name: keys
    rules:
      - alert: MeridianCertificateEnds
        expr: meridian_certificate_end_timestamp_seconds - time() < 30 * 86400
        labels: {severity: warning}
        annotations:
          summary: >-
            A certificate of {{ $labels.process }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/runbooks/certificates-end.md

      - alert: MeridianCertificateEndsSoon
        expr: meridian_certificate_end_timestamp_seconds - time() < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: >-
            A certificate of {{ $labels.process }} expires in {{ $value | humanizeDuration }}. After
            that, new TLS connections from clients and other regions fail.
          runbook: docs/runbooks/certificates-end.md

  - name: data
    rules:
      - alert: MeridianAuditFoundSomething
        expr: increase(meridian_node_audit_findings_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} found inconsistent replicas ({{ $labels.cause }}). On a healthy
            system there are none.
          runbook: docs/runbooks/the-audit-found-something.md

      - alert: MeridianRegionsDiffer
        expr: increase(meridian_gateway_region_audit_findings_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Rows are wrong in all of {{ $labels.region }} or of {{ $labels.with }}
            ({{ $labels.cause }}).
          runbook: docs/runbooks/the-audit-found-something.md

      # Until an operator deletes the damaged files.
      - alert: MeridianDiskDamaged
        expr: meridian_node_damaged_stores > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.process }} found damaged files and salvaged what could be read. Check its
            disk.
          runbook: docs/runbooks/a-disk-is-damaged.md

      # Until the process ends: a disk that has lost rows stays in doubt.
      - alert: MeridianRowsLost
        expr: meridian_node_dangling_log_rows_total > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            The disk of {{ $labels.process }} has lost rows. Keep it, and run an audit.
          runbook: docs/runbooks/the-audit-found-something.md

      # Backups run daily. A region has this metric from its first good backup of a placement on.
      - alert: MeridianBackupOld
        expr: min by (region, placement) (meridian_node_placement_backup_age_seconds) > 30 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The last good backup of placement {{ $labels.placement }} in {{ $labels.region }} is
            {{ $value | humanizeDuration }} old.
          runbook: docs/backup.md

      # The alert above needs one good backup that the audit log still holds.
      - alert: MeridianNoBackup
        expr: >-
          max by (placement) (meridian_node_placement_backed_up) == 0
          and on () max(time() - process_start_time_seconds{job="meridian-node"}) > 30 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No region is known to have a good backup of placement {{ $labels.placement }}.
          runbook: docs/backup.md

  # Only homes with `survives` have these metrics.
  - name: homes
    rules:
      - alert: MeridianHomeDoesNotServe
        expr: max by (placement) (meridian_node_home_serving) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: >-
            No region serves home {{ $labels.placement }}. `meridian home status` says why.
          runbook: docs/runbooks/a-region-is-lost.md

      - alert: MeridianStandbyNotReady
        expr: min by (placement, standby) (meridian_node_home_standby_ready) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.standby }} could not take over home {{ $labels.placement }}: it is not
            heard, or is still copying.
          runbook: docs/runbooks/lag-grows.md

      # 0 while the standby is not ready, which is the alert above.
      - alert: MeridianStandbyBehind
        expr: >-
          max by (placement, standby)
          (meridian_node_home_standby_behind_seconds * meridian_node_home_standby_ready) > 10
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.standby }} is {{ $value | humanizeDuration }} behind home
            {{ $labels.placement }}.
          runbook: docs/runbooks/lag-grows.md

      # Until the region forgets them, after seven days.
      - alert: MeridianWritesDiscarded
        expr: max by (placement, region) (meridian_node_home_discarded_requests) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            A failover of home {{ $labels.placement }} has undone writes of {{ $labels.region }}.
            `meridian home discarded` lists them.
          runbook: docs/runbooks/a-region-returns.md

  # All three leave out what delay could explain. The limit is that of the verdicts.
  - name: clocks
    rules:
      - alert: MeridianRegionClockAhead
        expr: max by (origin, region) (meridian_gateway_clock_ahead_seconds) > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The clock of {{ $labels.origin }} is at least {{ $value | humanizeDuration }} ahead of
            that of {{ $labels.region }}.
          runbook: docs/runbooks/a-clock-is-wrong.md

      - alert: MeridianNodeClockOff
        expr: max by (region, peer) (abs(meridian_gateway_node_clock_offset_seconds)) > 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            The clock of {{ $labels.peer }} is at least {{ $value | humanizeDuration }} from that of
            a gateway of {{ $labels.region }}.
          runbook: docs/runbooks/a-clock-is-wrong.md

      # This one needs no gateway.
      - alert: MeridianClockUnlikePrometheus
        expr: >-
          max by (region) (abs(meridian_clock_timestamp_seconds
          - timestamp(meridian_clock_timestamp_seconds)) - scrape_duration_seconds) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A clock in {{ $labels.region }} is at least {{ $value | humanizeDuration }} from that of
            Prometheus.
          runbook: docs/runbooks/a-clock-is-wrong.md

      - alert: MeridianCommandsOverLimit
        expr: sum by (region) (increase(meridian_redis_over_limit_total[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Redis commands in {{ $labels.region }} are refused at a limit, which their library may
            hide.
          runbook: docs/limits.md

      - alert: MeridianDecidingThreadBusy
        expr: rate(meridian_deciding_thread_cpu_seconds_total[5m]) > 0.8
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            A deciding thread of {{ $labels.process }} is {{ $value | humanizePercentage }} busy.
            For a node with idle cores add shards, and for a gateway add another one.
          runbook: docs/sizing.md
