# Each alert of alerts.yml: not firing, firing, not firing again.
#
#     promtool test rules config/prometheus/alerts_test.yml
#
# A series has a value a minute: `1+0x10` is a 1 and ten more, `0+60x20` a 0 and twenty steps of 60.

rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - interval: 1m
    input_series:
      - series: 'up{job="meridian-node",region="us-east",process="us-east-1"}'
        values: 1+0x10 0+0x10 1+0x10
      - {series: 'up{job="meridian-node",region="us-east",process="us-east-2"}', values: 1+0x30}
    alert_rule_test:
      - {alertname: MeridianProcessDown, eval_time: 9m}
      - alertname: MeridianProcessDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, job: meridian-node, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                us-east-1 does not answer. Another failure may cost a quorum.
              runbook: docs/runbooks/a-node-is-down.md
      - {alertname: MeridianProcessDown, eval_time: 25m}

  # One starts anew, then no quorum is left.
  - interval: 1m
    input_series:
      - series: 'meridian_node_serves{region="us-east",process="us-east-1"}'
        values: 1+0x10 0+0x10 1+0x10
      - series: 'meridian_node_serves{region="us-east",process="us-east-2"}'
        values: 1+0x15 0+0x5 1+0x10
    alert_rule_test:
      - {alertname: MeridianQuorumLost, eval_time: 14m}
      - alertname: MeridianQuorumLost
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east}
            exp_annotations:
              summary: >-
                Some keys cannot be read in us-east: too few of their replicas are up.
              runbook: docs/runbooks/a-node-is-down.md
      - {alertname: MeridianQuorumLost, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_ready{region="us-east",process="us-east-1"}'
        values: 1+0x10 0+0x10 1+0x10
    alert_rule_test:
      - {alertname: MeridianNodeNotReady, eval_time: 9m}
      - alertname: MeridianNodeNotReady
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                us-east-1 runs but does not serve: it waits for its disk, or to join the ring.
              runbook: docs/runbooks/a-process-does-not-start.md
      - {alertname: MeridianNodeNotReady, eval_time: 25m}

  # Two starts may be somebody at work.
  - interval: 1m
    input_series:
      - series: >-
          process_start_time_seconds{job="meridian-node",region="us-east",process="us-east-1"}
        values: 1+0x10 2 3 3+0x40 4 5 6 6+0x60
    alert_rule_test:
      - {alertname: MeridianProcessRestarts, eval_time: 40m}
      - alertname: MeridianProcessRestarts
        eval_time: 57m
        exp_alerts:
          - exp_labels: {severity: warning, job: meridian-node, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                us-east-1 was started 3 times in half an hour. Its log says why it exits.
              runbook: docs/runbooks/a-process-does-not-start.md
      - {alertname: MeridianProcessRestarts, eval_time: 100m}

  # One request of a hundred fails, then one of ten.
  - interval: 1m
    input_series:
      - series: 'meridian_node_requests_total{region="us-east",status="ok"}'
        values: 0+99x10 1080+90x10 1989+99x10
      - series: 'meridian_node_requests_total{region="us-east",status="timeout"}'
        values: 0+1x10 20+10x10 121+1x10
    alert_rule_test:
      - {alertname: MeridianRequestsFail, eval_time: 9m}
      - alertname: MeridianRequestsFail
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east}
            exp_annotations:
              summary: >-
                10% of the requests in us-east fail: nodes are down, slow or full, or a region that
                they wait for is.
              runbook: docs/runbooks/a-node-is-down.md
      - {alertname: MeridianRequestsFail, eval_time: 30m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_hints_oldest_seconds{region="us-east",process="us-east-1"}'
        values: 0+0x10 0+60x20 0+0x10
    alert_rule_test:
      - {alertname: MeridianHintsDoNotDrain, eval_time: 20m}
      - alertname: MeridianHintsDoNotDrain
        eval_time: 29m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                us-east-1 has held hints for another node for 18m 0s. Hint storage is limited.
              runbook: docs/runbooks/hints-do-not-drain.md
      - {alertname: MeridianHintsDoNotDrain, eval_time: 35m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_disk_room{region="us-east",process="us-east-1"}'
        values: 0+0x10 1+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianDiskNearlyFull, eval_time: 9m}
      - alertname: MeridianDiskNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east, process: us-east-1}
            exp_annotations:
              summary: "The disk of us-east-1 is nearly full: the node refuses new values."
              runbook: docs/runbooks/a-disk-is-full.md
      - {alertname: MeridianDiskNearlyFull, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_disk_hung{region="us-east",process="us-east-1"}'
        values: 0+0x10 1+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianDiskHangs, eval_time: 9m}
      - alertname: MeridianDiskHangs
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east, process: us-east-1}
            exp_annotations:
              summary: "The disk of us-east-1 hangs: the node no longer counts as a replica."
              runbook: docs/runbooks/a-disk-hangs.md
      - {alertname: MeridianDiskHangs, eval_time: 25m}

  # 1.2 GB an hour are 115 in four days.
  - interval: 1m
    input_series:
      - series: 'meridian_node_disk_free_bytes{region="us-east",process="us-east-1"}'
        values: 110000000000-20000000x600
      - series: 'meridian_node_disk_free_bytes{region="us-east",process="us-east-2"}'
        values: 110000000000-10000000x600
      - series: 'process_start_time_seconds{process="us-east-1"}'
        values: 0+0x600
      - series: 'process_start_time_seconds{process="us-east-2"}'
        values: 0+0x600
    alert_rule_test:
      - {alertname: MeridianDiskFills, eval_time: 5h}
      - alertname: MeridianDiskFills
        eval_time: 9h
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                The disk of us-east-1 will be full within four days at this rate. `meridian status`
                says whether a region or a node that is away makes it grow.
              runbook: docs/runbooks/a-disk-is-full.md

  - interval: 1m
    input_series:
      - {series: 'meridian_node_stable_cut_held_bytes{region="us-east"}', values: 0+5x20 0+0x20}
      - {series: 'meridian_node_stable_cut_budget_bytes{region="us-east"}', values: 100+0x40}
      - {series: 'meridian_node_stable_cut_region_away{region="us-east"}', values: 0+0x20 1+0x10 0+0x10}
    alert_rule_test:
      - {alertname: MeridianCutBudgetHalfUsed, eval_time: 9m}
      - alertname: MeridianCutBudgetHalfUsed
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east}
            exp_annotations:
              summary: >-
                Logs in us-east have used half of their budget. `meridian status` shows what blocks
                garbage collection.
              runbook: docs/runbooks/a-region-stays-away.md
      - {alertname: MeridianCutBudgetHalfUsed, eval_time: 25m}
      - {alertname: MeridianRegionAway, eval_time: 18m}
      - alertname: MeridianRegionAway
        eval_time: 29m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A region is away, and reads at each_quorum are refused. `meridian status` names it.
              runbook: docs/runbooks/a-region-stays-away.md
      - {alertname: MeridianRegionAway, eval_time: 35m}

  # Half an hour is no reason to look.
  - interval: 1m
    input_series:
      - series: 'meridian_node_ring_stage{region="us-east",process="us-east-1"}'
        values: 0+0x10 1+0x30 0+0x10 1+0x90 0+0x10
    alert_rule_test:
      - {alertname: MeridianChangeDoesNotEnd, eval_time: 40m}
      - alertname: MeridianChangeDoesNotEnd
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east}
            exp_annotations:
              summary: >-
                For an hour us-east has been changing its topology. Reads and writes continue.
              runbook: docs/runbooks/a-change-does-not-end.md
      - {alertname: MeridianChangeDoesNotEnd, eval_time: 145m}

  # One of two others does not hear of it, then neither does.
  - interval: 1m
    input_series:
      - series: 'meridian_gateway_lag_unknown{region="eu-west",origin="us-east"}'
        values: 0+0x5 1+0x13 0+0x10
      - series: 'meridian_gateway_lag_unknown{region="ap-south",origin="us-east"}'
        values: 0+0x13 1+0x4 0+0x10
    alert_rule_test:
      - {alertname: MeridianRegionLost, eval_time: 9m}
      - alertname: MeridianRegionLost
        eval_time: 17m
        exp_alerts:
          - exp_labels: {severity: critical, origin: us-east}
            exp_annotations:
              summary: >-
                No other region hears from us-east: it is lost or cut off, and its clients may have
                to fail over.
              runbook: docs/runbooks/a-region-is-lost.md
      - {alertname: MeridianRegionLost, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_gateway_lag_seconds{region="eu-west",origin="us-east"}'
        values: 1+0x10 100+0x10 1+0x10
      - {series: 'meridian_gateway_lag_unknown{region="eu-west",origin="us-east"}', values: 0+0x30}
    alert_rule_test:
      - {alertname: MeridianLagGrows, eval_time: 9m}
      - alertname: MeridianLagGrows
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, region: eu-west, origin: us-east}
            exp_annotations:
              summary: "eu-west is 1m 40s behind us-east."
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianLagGrows, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_gateway_lag_unknown{region="eu-west",origin="us-east"}'
        values: 0+0x10 1+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianLagUnknown, eval_time: 9m}
      - alertname: MeridianLagUnknown
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, region: eu-west, origin: us-east}
            exp_annotations:
              summary: >-
                eu-west does not hear from us-east: its replication lag is unknown.
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianLagUnknown, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_link_connected{process="us-east-gw-1",peer="eu-west-gw-1"}'
        values: 1+0x10 0+0x10 1+0x10
    alert_rule_test:
      - {alertname: MeridianLinkDown, eval_time: 9m}
      - alertname: MeridianLinkDown
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, process: us-east-gw-1, peer: eu-west-gw-1}
            exp_annotations:
              summary: >-
                us-east-gw-1 has no connection to eu-west-gw-1. Pending writes are sent when it
                reconnects.
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianLinkDown, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_gateway_region_audit_age_seconds{region="us-east",with="eu-west"}'
        values: 0+60x25 0+0x10
    alert_rule_test:
      - {alertname: MeridianRegionsNotCompared, eval_time: 14m}
      - alertname: MeridianRegionsNotCompared
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, with: eu-west}
            exp_annotations:
              summary: >-
                us-east and eu-west were last compared 22m 0s ago. That needs a link, and nodes that
                answer.
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianRegionsNotCompared, eval_time: 30m}

  # The clock of these tests begins at 0. Certificates end after 35, 20 and 35 days.
  - interval: 1m
    input_series:
      - series: >-
          meridian_certificate_end_timestamp_seconds{region="us-east",process="us-east-1"}
        values: 3024000+0x10 1728900+0x10 3024000+0x10
    alert_rule_test:
      - {alertname: MeridianCertificateEnds, eval_time: 9m}
      - alertname: MeridianCertificateEnds
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                A certificate of us-east-1 expires in 20d 0h 0m 0s.
              runbook: docs/runbooks/certificates-end.md
      - {alertname: MeridianCertificateEndsSoon, eval_time: 15m}
      - {alertname: MeridianCertificateEnds, eval_time: 25m}

  # After 20, 5 and 20 days.
  - interval: 1m
    input_series:
      - series: >-
          meridian_certificate_end_timestamp_seconds{region="us-east",process="us-east-1"}
        values: 1728000+0x10 432900+0x10 1728000+0x10
    alert_rule_test:
      - {alertname: MeridianCertificateEndsSoon, eval_time: 9m}
      - alertname: MeridianCertificateEndsSoon
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                A certificate of us-east-1 expires in 5d 0h 0m 0s. After that, new TLS connections
                from clients and other regions fail.
              runbook: docs/runbooks/certificates-end.md
      - {alertname: MeridianCertificateEndsSoon, eval_time: 25m}

  # Over an hour after the last finding, though the counter stays.
  - interval: 1m
    input_series:
      - series: 'meridian_node_audit_findings_total{process="us-east-1",cause="content"}'
        values: 0+0x10 3+0x90
    alert_rule_test:
      - {alertname: MeridianAuditFoundSomething, eval_time: 9m}
      - alertname: MeridianAuditFoundSomething
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, process: us-east-1, cause: content}
            exp_annotations:
              summary: >-
                us-east-1 found inconsistent replicas (content). On a healthy system there are none.
              runbook: docs/runbooks/the-audit-found-something.md
      - {alertname: MeridianAuditFoundSomething, eval_time: 90m}

  - interval: 1m
    input_series:
      - series: >-
          meridian_gateway_region_audit_findings_total{region="us-east",with="eu-west",cause="tree"}
        values: 0+0x10 3+0x90
    alert_rule_test:
      - {alertname: MeridianRegionsDiffer, eval_time: 9m}
      - alertname: MeridianRegionsDiffer
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, with: eu-west, cause: tree}
            exp_annotations:
              summary: "Rows are wrong in all of us-east or of eu-west (tree)."
              runbook: docs/runbooks/the-audit-found-something.md
      - {alertname: MeridianRegionsDiffer, eval_time: 90m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_dangling_log_rows_total{region="us-east",process="us-east-1"}'
        values: 0+0x10 1+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianRowsLost, eval_time: 9m}
      - alertname: MeridianRowsLost
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                The disk of us-east-1 has lost rows. Keep it, and run an audit.
              runbook: docs/runbooks/the-audit-found-something.md
      - {alertname: MeridianRowsLost, eval_time: 25m}

  # One node is down, then both, and their other series end. Gateways and other regions are up.
  - interval: 1m
    input_series:
      - series: 'up{job="meridian-node",region="us-east",process="us-east-1"}'
        values: 1+0x5 0+0x15 1+0x10
      - series: 'up{job="meridian-node",region="us-east",process="us-east-2"}'
        values: 1+0x10 0+0x20
      - series: 'up{job="meridian-gateway",region="us-east",process="us-east-gw-1"}'
        values: 1+0x30
      - {series: 'up{job="meridian-node",region="eu-west",process="eu-west-1"}', values: 1+0x30}
    alert_rule_test:
      - {alertname: MeridianAllNodesDown, eval_time: 9m}
      - alertname: MeridianAllNodesDown
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, region: us-east}
            exp_annotations:
              summary: No node of us-east answers, so it serves no client.
              runbook: docs/runbooks/a-node-is-down.md
      - {alertname: MeridianAllNodesDown, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_damaged_stores{region="us-east",process="us-east-1"}'
        values: 0+0x10 1+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianDiskDamaged, eval_time: 9m}
      - alertname: MeridianDiskDamaged
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: us-east-1 found damaged files and salvaged what could be read. Check its disk.
              runbook: docs/runbooks/a-disk-is-damaged.md
      - {alertname: MeridianDiskDamaged, eval_time: 25m}

  # The home is lost, and ten minutes later its standby is promoted.
  - interval: 1m
    input_series:
      - series: 'meridian_node_home_serving{region="us-east",process="us-east-1",placement="queues"}'
        values: 1+0x10 stale
      - series: 'meridian_node_home_serving{region="eu-west",process="eu-west-1",placement="queues"}'
        values: 0+0x20 1+0x10
    alert_rule_test:
      - {alertname: MeridianHomeDoesNotServe, eval_time: 9m}
      - alertname: MeridianHomeDoesNotServe
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, placement: queues}
            exp_annotations:
              summary: No region serves home queues. `meridian home status` says why.
              runbook: docs/runbooks/a-region-is-lost.md
      - {alertname: MeridianHomeDoesNotServe, eval_time: 25m}

  # A standby is silent, returns far behind, and catches up.
  - interval: 1m
    input_series:
      - series: 'meridian_node_home_standby_ready{process="us-east-1",placement="queues",standby="eu-west"}'
        values: 1+0x10 0+0x9 1+0x20
      - series: 'meridian_node_home_standby_behind_seconds{process="us-east-1",placement="queues",standby="eu-west"}'
        values: 1+0x10 60+60x9 120+0x9 1+0x10
    alert_rule_test:
      - {alertname: MeridianStandbyNotReady, eval_time: 13m}
      - alertname: MeridianStandbyNotReady
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, placement: queues, standby: eu-west}
            exp_annotations:
              summary: "eu-west could not take over home queues: it is not heard, or is still copying."
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianStandbyNotReady, eval_time: 25m}
      - {alertname: MeridianStandbyBehind, eval_time: 18m}
      - alertname: MeridianStandbyBehind
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, placement: queues, standby: eu-west}
            exp_annotations:
              summary: eu-west is 2m 0s behind home queues.
              runbook: docs/runbooks/lag-grows.md
      - {alertname: MeridianStandbyBehind, eval_time: 35m}

  - interval: 1m
    input_series:
      - series: 'meridian_node_home_discarded_requests{region="us-east",process="us-east-1",placement="queues"}'
        values: 0+0x10 3+0x10 0+0x10
    alert_rule_test:
      - {alertname: MeridianWritesDiscarded, eval_time: 9m}
      - alertname: MeridianWritesDiscarded
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, placement: queues, region: us-east}
            exp_annotations:
              summary: >-
                A failover of home queues has undone writes of us-east. `meridian home discarded`
                lists them.
              runbook: docs/runbooks/a-region-returns.md
      - {alertname: MeridianWritesDiscarded, eval_time: 25m}

  - interval: 1m
    input_series:
      - series: 'meridian_gateway_clock_ahead_seconds{region="us-east",origin="eu-west"}'
        values: 1+0x10 3600+0x10
      - series: 'meridian_gateway_node_clock_offset_seconds{region="us-east",peer="us-east-2"}'
        values: -1+0x10 -30+0x10
      - series: 'meridian_clock_timestamp_seconds{region="us-east",process="us-east-1"}'
        values: 8+60x10 691+60x10
      - series: 'scrape_duration_seconds{region="us-east",process="us-east-1"}'
        values: 9+0x10 1+0x10
    alert_rule_test:
      - {alertname: MeridianRegionClockAhead, eval_time: 9m}
      - {alertname: MeridianNodeClockOff, eval_time: 9m}
      - {alertname: MeridianClockUnlikePrometheus, eval_time: 9m}
      - alertname: MeridianRegionClockAhead
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, origin: eu-west, region: us-east}
            exp_annotations:
              summary: The clock of eu-west is at least 1h 0m 0s ahead of that of us-east.
              runbook: docs/runbooks/a-clock-is-wrong.md
      - alertname: MeridianNodeClockOff
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, peer: us-east-2, region: us-east}
            exp_annotations:
              summary: The clock of us-east-2 is at least 30s from that of a gateway of us-east.
              runbook: docs/runbooks/a-clock-is-wrong.md
      - alertname: MeridianClockUnlikePrometheus
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east}
            exp_annotations:
              summary: A clock in us-east is at least 30s from that of Prometheus.
              runbook: docs/runbooks/a-clock-is-wrong.md

  # A node that has missed the latest backup raises nothing.
  - interval: 1m
    input_series:
      - series: 'meridian_node_placement_backup_age_seconds{placement="all",region="us-east",process="us-east-1"}'
        values: 86400+0x10 172800+0x10 60+0x10
      - series: 'meridian_node_placement_backup_age_seconds{placement="all",region="us-east",process="us-east-2"}'
        values: 259200+0x32
    alert_rule_test:
      - {alertname: MeridianBackupOld, eval_time: 9m}
      - alertname: MeridianBackupOld
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, placement: all}
            exp_annotations:
              summary: The last good backup of placement all in us-east is 2d 0h 0m 0s old.
              runbook: docs/backup.md
      - {alertname: MeridianBackupOld, eval_time: 30m}

  # The node has run for 30 hours after ten minutes, and us-east is backed up. That leaves out the
  # placement which only eu-west holds, until its backup succeeds after twenty minutes.
  - interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="meridian-node",process="us-east-1"}'
        values: -107400+0x25
      - series: 'meridian_node_placement_backed_up{placement="all",process="us-east-1"}'
        values: 1x25
      - series: 'meridian_node_placement_backed_up{placement="all",process="eu-west-1"}'
        values: 0x19 1x5
      - series: 'meridian_node_placement_backed_up{placement="europe",process="eu-west-1"}'
        values: 0x19 1x5
    alert_rule_test:
      - {alertname: MeridianNoBackup, eval_time: 9m}
      - alertname: MeridianNoBackup
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: warning, placement: europe}
            exp_annotations:
              summary: No region is known to have a good backup of placement europe.
              runbook: docs/backup.md
      - {alertname: MeridianNoBackup, eval_time: 22m}

  # One command is refused after five minutes.
  - interval: 1m
    input_series:
      - series: 'meridian_redis_over_limit_total{region="us-east",process="us-east-1"}'
        values: 0x4 1x20
    alert_rule_test:
      - {alertname: MeridianCommandsOverLimit, eval_time: 4m}
      - alertname: MeridianCommandsOverLimit
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east}
            exp_annotations:
              summary: Redis commands in us-east are refused at a limit, which their library may hide.
              runbook: docs/limits.md
      - {alertname: MeridianCommandsOverLimit, eval_time: 20m}

  # One node uses 54 s of each minute for twenty minutes, and the other 42 s.
  - interval: 1m
    input_series:
      - series: 'meridian_deciding_thread_cpu_seconds_total{region="us-east",process="us-east-1"}'
        values: 0+54x20 1080x10
      - series: 'meridian_deciding_thread_cpu_seconds_total{region="us-east",process="us-east-2"}'
        values: 0+42x30
    alert_rule_test:
      - {alertname: MeridianDecidingThreadBusy, eval_time: 9m}
      - alertname: MeridianDecidingThreadBusy
        eval_time: 19m
        exp_alerts:
          - exp_labels: {severity: warning, region: us-east, process: us-east-1}
            exp_annotations:
              summary: >-
                A deciding thread of us-east-1 is 90% busy.
                For a node with idle cores add shards, and for a gateway add another one.
              runbook: docs/sizing.md
      - {alertname: MeridianDecidingThreadBusy, eval_time: 25m}
