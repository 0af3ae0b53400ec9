# Tests that each alert fires when it should, and only then: promtool test rules rules_test.yml
rule_files: [rules.yml]
evaluation_interval: 5s

tests:
  # -- A healthy, busy cluster: node1 is the leader, 1,000 writes/s, syncs take 0.4 to 0.8 ms, followers keep up. --
  - name: healthy
    interval: 5s
    input_series: &healthy
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '0x240' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '1x240' }
      - { series: 'up{job="raftly",node="node1"}', values: '1x240' }
      - { series: 'up{job="raftly",node="node2"}', values: '1x240' }
      - { series: 'up{job="raftly",node="node3"}', values: '1x240' }
      - { series: 'raftly_state{job="raftly",node="node1"}', values: '2x240' }
      - { series: 'raftly_state{job="raftly",node="node2"}', values: '0x240' }
      - { series: 'raftly_state{job="raftly",node="node3"}', values: '0x240' }
      - { series: 'raftly_leader_changes_total{job="raftly",node="node1"}', values: '1x240' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="0.4"}', values: '0x240' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="0.8"}', values: '0+5000x240' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="+Inf"}', values: '0+5000x240' }
      - { series: 'raftly_disk_free_bytes{job="raftly",node="node1"}', values: '60e9x240' }
      - { series: 'raftly_disk_size_bytes{job="raftly",node="node1"}', values: '100e9x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="committed"}', values: '0+5000x240' }
      # The leader's count includes these writes, which came through a follower.
      - { series: 'raftly_proposals_total{job="raftly",node="node2",outcome="committed"}', values: '0+2000x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="timed_out"}', values: '0+10x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="not_leader"}', values: '0+900x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="disk_full"}', values: '0x240' }
      - { series: 'process_start_time_seconds{job="raftly",node="node1"}', values: '1700000000x240' }
    promql_expr_test:
      - { expr: 'raftly:leaders:count', eval_time: 15m, exp_samples: [{ labels: 'raftly:leaders:count{job="raftly"}', value: 1 }] }
      - expr: 'raftly:disk_free:ratio'
        eval_time: 15m
        exp_samples: [{ labels: 'raftly:disk_free:ratio{job="raftly",node="node1"}', value: 0.6 }]
      # Prometheus interpolates the quantile within the bucket (0.4, 0.8].
      - expr: 'round(raftly:wal_fsync_ms:p99_5m, 0.001)'
        eval_time: 15m
        exp_samples: [{ labels: '{job="raftly",node="node1"}', value: 0.796 }]
      - expr: 'round(raftly:proposals:rate1m{outcome="committed"}, 1)'
        eval_time: 15m
        exp_samples: [{ labels: '{job="raftly",outcome="committed"}', value: 1000 }]
    alert_rule_test: &all_silent
      - { eval_time: 15m, alertname: RaftlyNoLeader }
      - { eval_time: 15m, alertname: RaftlyTwoLeaders }
      - { eval_time: 15m, alertname: RaftlyLeaderFlapping }
      - { eval_time: 15m, alertname: RaftlyFollowerBehind }
      - { eval_time: 15m, alertname: RaftlySlowSyncs }
      - { eval_time: 15m, alertname: RaftlyNodeDown }
      - { eval_time: 15m, alertname: RaftlyQuorumLost }
      - { eval_time: 15m, alertname: RaftlyDiskNearlyFull }
      - { eval_time: 15m, alertname: RaftlyDiskFull }
      - { eval_time: 15m, alertname: RaftlyWritesFailing }
      - { eval_time: 15m, alertname: RaftlyRestarting }
      - { eval_time: 15m, alertname: RaftlySnapshotOverdue }
      - { eval_time: 15m, alertname: RaftlySnapshotLoop }
      - { eval_time: 15m, alertname: RaftlyNodeCutOff }
      - { eval_time: 15m, alertname: RaftlyRequestsFailing }
      - { eval_time: 15m, alertname: RaftlyCertificateExpires }
      - { eval_time: 15m, alertname: RaftlyDegraded }

  # -- An idle cluster: ratios are 0/0 = NaN, which must not fire an alert. --
  - name: idle
    interval: 5s
    input_series:
      - { series: 'up{job="raftly",node="node1"}', values: '1x240' }
      - { series: 'raftly_state{job="raftly",node="node1"}', values: '2x240' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="0.8"}', values: '7x240' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="+Inf"}', values: '7x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="committed"}', values: '0x240' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="timed_out"}', values: '0x240' }
    alert_rule_test: *all_silent

  # -- A 10-second election fires no alert, but 30 seconds without a leader do. --
  - name: no leader
    interval: 5s
    input_series:
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '0x11 2x2 0x11 2x35' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '1x11 -1x2 1x11 -1x35' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="no_leader"}', values: '_x12 1x2 stale _x11 1x35' }
    alert_rule_test:
      - { eval_time: 1m10s, alertname: RaftlyNoLeader }
      - { eval_time: 2m, alertname: RaftlyNoLeader }
      - eval_time: 3m
        alertname: RaftlyNoLeader
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations:
              summary: "The cluster has no leader: writes and linearizable reads fail"
              description: >-
                An election normally takes less than a second. A majority of the nodes is running, so check that they
                can reach each other's gRPC ports. `raftly-client ADDR health` shows whether injected faults are the
                cause.

  # -- node3 is cut off and believes that the cluster is down. Only the assessment of the majority counts. --
  - name: partition
    interval: 5s
    input_series:
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '1x60' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '0x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="node_unreachable",member="node3"}', values: '1x60' }
      - { series: 'raftly_health_state{job="raftly",node="node2"}', values: '1x60' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node2"}', values: '0x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node2",kind="node_unreachable",member="node3"}', values: '1x60' }
      - { series: 'raftly_health_state{job="raftly",node="node3"}', values: '2x60' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node3"}', values: '-1x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node3",kind="no_quorum"}', values: '1x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node3",kind="node_unreachable",member="node1"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 3m
        alertname: RaftlyNodeDown
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 does not respond"
              description: >-
                The cluster keeps working while a majority of its nodes is running. If this node has lost its data
                directory, replace it as a member.
      - { eval_time: 3m, alertname: RaftlyQuorumLost }
      - { eval_time: 3m, alertname: RaftlyNoLeader }

  # -- No node sees a majority, although Prometheus can scrape all of them. --
  - name: no quorum
    interval: 5s
    input_series:
      - { series: 'up{job="raftly",node="node1"}', values: '1x60' }
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '2x60' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '-1x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="no_quorum"}', values: '1x60' }
      - { series: 'up{job="raftly",node="node2"}', values: '1x60' }
      - { series: 'raftly_health_state{job="raftly",node="node2"}', values: '2x60' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node2"}', values: '-1x60' }
      - { series: 'raftly_health_problem{job="raftly",node="node2",kind="no_quorum"}', values: '1x60' }
    alert_rule_test:
      - { eval_time: 10s, alertname: RaftlyQuorumLost }
      - eval_time: 1m
        alertname: RaftlyQuorumLost
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations:
              summary: "No majority of the voters is available: writes fail"

  # -- The alerts must fire even if no node can be scraped and all metrics disappear. A second cluster stays healthy. --
  - name: everything down
    interval: 5s
    input_series:
      - { series: 'up{job="raftly",node="node1"}', values: '1x5 0x60' }
      - { series: 'up{job="raftly",node="node2"}', values: '1x5 0x60' }
      - { series: 'up{job="raftly",node="node3"}', values: '1x5 0x60' }
      - { series: 'raftly_state{job="raftly",node="node1"}', values: '2x5 stale' }
      - { series: 'up{job="other",node="node1"}', values: '1x65' }
      - { series: 'raftly_state{job="other",node="node1"}', values: '2x65' }
    alert_rule_test:
      - { eval_time: 25s, alertname: RaftlyNodeDown }
      - { eval_time: 25s, alertname: RaftlyQuorumLost }
      - { eval_time: 40s, alertname: RaftlyQuorumLost }
      - eval_time: 2m
        alertname: RaftlyQuorumLost
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations: { summary: "No majority of the voters is available: writes fail" }
      - eval_time: 2m
        alertname: RaftlyNodeDown
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: warning }
            exp_annotations: &down1
              summary: "node1 does not respond"
              description: >-
                The cluster keeps working while a majority of its nodes is running. If this node has lost its data
                directory, replace it as a member.
          - exp_labels: { job: raftly, node: node2, severity: warning }
            exp_annotations:
              summary: "node2 does not respond"
              description: >-
                The cluster keeps working while a majority of its nodes is running. If this node has lost its data
                directory, replace it as a member.
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 does not respond"
              description: >-
                The cluster keeps working while a majority of its nodes is running. If this node has lost its data
                directory, replace it as a member.

  # -- Every job whose name begins with "raftly" is a cluster. Other jobs are not. --
  - name: dead cluster with its own job
    interval: 5s
    input_series:
      - { series: 'up{job="raftly-eu",node="node1"}', values: '0x60' }
      - { series: 'process_start_time_seconds{job="raftly-eu",node="node1"}', values: '1700000000+5x4' }
      - { series: 'up{job="postgres",node="db"}', values: '0x60' }
      - { series: 'process_start_time_seconds{job="postgres",node="db"}', values: '1700000000+5x4' }
    promql_expr_test:
      - { expr: 'raftly:leaders:count', eval_time: 2m, exp_samples: [{ labels: 'raftly:leaders:count{job="raftly-eu"}', value: 0 }] }
    alert_rule_test:
      - eval_time: 2m
        alertname: RaftlyQuorumLost
        exp_alerts:
          - exp_labels: { job: raftly-eu, severity: critical }
            exp_annotations: { summary: "No majority of the voters is available: writes fail" }
      - eval_time: 2m
        alertname: RaftlyNodeDown
        exp_alerts: [{ exp_labels: { job: raftly-eu, node: node1, severity: warning }, exp_annotations: *down1 }]
      - eval_time: 2m
        alertname: RaftlyRestarting
        exp_alerts:
          - exp_labels: { job: raftly-eu, node: node1, severity: warning }
            exp_annotations: { summary: "node1 started 4 times in 15 minutes" }

  # -- If one of three nodes is down, RaftlyNodeDown fires but RaftlyQuorumLost does not. A 10-second restart fires no
  # alert. --
  - name: one node down
    interval: 5s
    input_series:
      - { series: 'up{job="raftly",node="node1"}', values: '1x11 0x2 1x11 0x35' }
      - { series: 'up{job="raftly",node="node2"}', values: '1x60' }
      - { series: 'up{job="raftly",node="node3"}', values: '1x60' }
      - { series: 'raftly_state{job="raftly",node="node2"}', values: '2x60' }
    alert_rule_test:
      - { eval_time: 1m10s, alertname: RaftlyNodeDown }
      - eval_time: 3m
        alertname: RaftlyNodeDown
        exp_alerts: [{ exp_labels: { job: raftly, node: node1, severity: warning }, exp_annotations: *down1 }]
      - { eval_time: 3m, alertname: RaftlyQuorumLost }
      - { eval_time: 3m, alertname: RaftlyNoLeader }

  # -- Two nodes claim to be leader. The alert fires if this lasts a minute, but not if it lasts 10 seconds. --
  - name: two leaders
    interval: 5s
    input_series:
      - { series: 'raftly_state{job="raftly",node="node1"}', values: '2x60' }
      - { series: 'raftly_state{job="raftly",node="node2"}', values: '0x11 2x2 0x11 2x35' }
    alert_rule_test:
      - { eval_time: 1m10s, alertname: RaftlyTwoLeaders }
      - eval_time: 3m
        alertname: RaftlyTwoLeaders
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations:
              summary: "2 nodes report that they are the leader"
              description: >-
                A leader that has lost its majority steps down within an election timeout. One that has not done so
                for 30 seconds is stuck. It cannot commit anything, so requests to it time out. Restart it.

  # -- One leader change per minute fires the alert, the three changes of a rolling restart do not. --
  - name: flapping
    interval: 1m
    input_series:
      - { series: 'raftly_leader_changes_total{job="raftly",node="node1"}', values: '0+1x30' }
      - { series: 'raftly_leader_changes_total{job="other",node="node1"}', values: '1x15 2 3 4x13' }
    alert_rule_test:
      - eval_time: 20m
        alertname: RaftlyLeaderFlapping
        exp_alerts:
          - exp_labels: { job: raftly, severity: warning }
            exp_annotations:
              summary: "The cluster elects new leaders too often"
              description: >-
                Every change interrupts writes. Usual causes are an election timeout that is too short for the network
                or the disks, a node that pauses, and a link that loses messages.

  # -- After five minutes, node1 reports many problems of node3. Each alert must name node3. --
  - name: something that a member relies on is gone or used up
    interval: 1m
    input_series:
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '0x4 2x25' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '0x30' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="storage_lost",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="cannot_restart",member="node2"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="descriptors_low",member="node2"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="memory_full"}', values: '_x5 1x25' }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftlyStorageLost }
      - eval_time: 11m
        alertname: RaftlyStorageLost
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: critical }
            exp_annotations:
              summary: "node3 has lost its data directory, or a file in it"
              description: >-
                Do not restart the node yet. `raftly-client ADDR health` prints the evidence and what to do.
      - { eval_time: 4m, alertname: RaftlyCannotRestart }
      - eval_time: 11m
        alertname: RaftlyCannotRestart
        exp_alerts:
          - exp_labels: { job: raftly, node: node2, severity: warning }
            exp_annotations:
              summary: "A file that node2 needs to start is missing or invalid"
      - { eval_time: 4m, alertname: RaftlyProcessNearLimit }
      - eval_time: 11m
        alertname: RaftlyProcessNearLimit
        exp_alerts:
          - exp_labels: { job: raftly, node: node2, kind: descriptors_low, severity: warning }
            exp_annotations:
              summary: "node2 has the problem descriptors_low"
      - { eval_time: 4m, alertname: RaftlyMemoryFull }
      - eval_time: 11m
        alertname: RaftlyMemoryFull
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations:
              summary: "The cluster rejects writes because its data has reached -memory-limit-mib"

  - name: problems of a member
    interval: 1m
    input_series:
      - { series: 'raftly_health_state{job="raftly",node="node1"}', values: '0x4 2x25' }
      - { series: 'raftly_health_failures_tolerated{job="raftly",node="node1"}', values: '1x30' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="not_acknowledging",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="leader_unreachable",member="node2"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="requests_failing",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="lagging",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="disk_slow",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="disk_nearly_full",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="disk_full",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="memory_nearly_full",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="snapshot_overdue",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="certificate_expires",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="states_differ",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="state_corrupt",member="node3"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="frequent_elections"}', values: '_x5 1x25' }
      - { series: 'raftly_health_problem{job="raftly",node="node1",kind="versions_differ"}', values: '_x5 1x25' }
    alert_rule_test:
      - { eval_time: 5m, alertname: RaftlyRequestsFailing }
      - eval_time: 11m
        alertname: RaftlyRequestsFailing
        exp_alerts:
          - exp_labels: { job: raftly, node: node2, severity: warning }
            exp_annotations:
              summary: "Client requests through node2 fail"
              description: "`raftly-client ADDR health` prints the evidence and what to do."
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "Client requests through node3 fail"
              description: "`raftly-client ADDR health` prints the evidence and what to do."
      - { eval_time: 4m, alertname: RaftlyNodeCutOff }
      - eval_time: 11m
        alertname: RaftlyNodeCutOff
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 is running, but does not acknowledge the leader's messages"
      - { eval_time: 4m, alertname: RaftlyFollowerBehind }
      - eval_time: 11m
        alertname: RaftlyFollowerBehind
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 lags more than 5 seconds behind the leader"
              description: "If another node fails, writes may have to wait until this one has caught up."
      - { eval_time: 4m, alertname: RaftlySlowSyncs }
      - eval_time: 11m
        alertname: RaftlySlowSyncs
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "The disk of node3 is slow or stalled"
              description: >-
                Every write waits until a majority of the nodes has synced it. Use a faster disk, or one for the log
                alone. If that is not possible, raise -heartbeat and -election-timeout; their defaults are 50 and 150
                ms.
      - { eval_time: 4m, alertname: RaftlyDiskNearlyFull }
      - eval_time: 11m
        alertname: RaftlyDiskNearlyFull
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "The disk of node3 is nearly full"
              description: >-
                The log needs up to 2.5 times -snapshot-log-mib, and the data directory also holds two snapshots. Check
                whether other programs fill this disk. When it is full, writes fail with status 507, and a leader steps
                down.
      - { eval_time: 4m, alertname: RaftlyDiskFull }
      - eval_time: 11m
        alertname: RaftlyDiskFull
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: critical }
            exp_annotations:
              summary: "node3 rejects writes because its disk is full"
      - { eval_time: 4m, alertname: RaftlyMemoryNearlyFull }
      - eval_time: 11m
        alertname: RaftlyMemoryNearlyFull
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "The data of node3 uses more than 80% of -memory-limit-mib"
      - { eval_time: 4m, alertname: RaftlySnapshotOverdue }
      - eval_time: 11m
        alertname: RaftlySnapshotOverdue
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 has taken no snapshot although its log exceeds the limit"
              description: >-
                The log grows until a snapshot is taken. Search the node's log output for "snapshot failed" to see the
                reason. The usual cause is a full disk.
      - { eval_time: 4m, alertname: RaftlyCertificateExpires }
      - eval_time: 11m
        alertname: RaftlyCertificateExpires
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "A certificate of node3 expires soon, has expired or is invalid"
      - { eval_time: 4m, alertname: RaftlyStatesDiffer }
      - eval_time: 11m
        alertname: RaftlyStatesDiffer
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: critical }
            exp_annotations:
              summary: "node3 and a peer had different data after applying the same entries"
      - { eval_time: 4m, alertname: RaftlyStateCorrupt }
      - eval_time: 11m
        alertname: RaftlyStateCorrupt
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: critical }
            exp_annotations:
              summary: "node3 found its state corrupt, and may have served wrong values"
      - eval_time: 11m
        alertname: RaftlyLeaderFlapping
        exp_alerts:
          - exp_labels: { job: raftly, severity: warning }
            exp_annotations:
              summary: "The cluster elects new leaders too often"
              description: >-
                Every change interrupts writes. Usual causes are an election timeout that is too short for the network
                or the disks, a node that pauses, and a link that loses messages.
      - { eval_time: 19m, alertname: RaftlyDegraded }
      - eval_time: 21m
        alertname: RaftlyDegraded
        exp_alerts:
          - exp_labels: { job: raftly, kind: versions_differ, severity: warning }
            exp_annotations:
              summary: "The cluster has had the problem versions_differ for 15 minutes"
              description: "`raftly-client ADDR health` prints the evidence and what to do."

  # -- Some syncs are slow (51 to 102 ms): 2% of them on node1, but only 0.5% on node2. --
  - name: slow syncs
    interval: 5s
    input_series:
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="0.8"}', values: '0+196x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="51.2"}', values: '0+196x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="102.4"}', values: '0+200x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node1",le="+Inf"}', values: '0+200x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node2",le="0.8"}', values: '0+199x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node2",le="51.2"}', values: '0+199x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node2",le="102.4"}', values: '0+200x120' }
      - { series: 'raftly_wal_fsync_duration_ms_bucket{job="raftly",node="node2",le="+Inf"}', values: '0+200x120' }
    alert_rule_test:
      - { eval_time: 1m, alertname: RaftlySlowSyncs }
      - eval_time: 8m
        alertname: RaftlySlowSyncs
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: warning }
            exp_annotations:
              summary: "The disk of node1 is slow or stalled"
              description: >-
                Every write waits until a majority of the nodes has synced it. Use a faster disk, or one for the log
                alone. If that is not possible, raise -heartbeat and -election-timeout; their defaults are 50 and 150
                ms.

  # -- node1 rejects writes for lack of disk space, node2 does not. --
  - name: disks
    interval: 5s
    input_series:
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="disk_full"}', values: '0x60 0+3x59' }
      - { series: 'raftly_proposals_total{job="raftly",node="node2",outcome="disk_full"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftlyDiskFull }
      - eval_time: 8m
        alertname: RaftlyDiskFull
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: critical }
            exp_annotations: { summary: "node1 rejects writes because its disk is full" }

  # -- node1 runs out of memory and file descriptors. --
  - name: memory and descriptors
    interval: 5s
    input_series:
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="memory_full"}', values: '0x60 0+3x59' }
      - { series: 'raftly_peer_port_accepting{job="raftly",node="node1"}', values: '1x60 0x59' }
    alert_rule_test:
      - { eval_time: 4m, alertname: RaftlyMemoryFull }
      - eval_time: 8m
        alertname: RaftlyMemoryFull
        exp_alerts:
          - exp_labels: { job: raftly, severity: critical }
            exp_annotations: { summary: "The cluster rejects writes because its data has reached -memory-limit-mib" }
      - { eval_time: 4m, alertname: RaftlyPeersCannotConnect }
      - eval_time: 8m
        alertname: RaftlyPeersCannotConnect
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: critical }
            exp_annotations: { summary: "node1 cannot accept connections from its peers" }

  # -- One write in five times out. --
  - name: writes failing
    interval: 5s
    input_series:
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="committed"}', values: '0+80x120' }
      - { series: 'raftly_proposals_total{job="raftly",node="node1",outcome="timed_out"}', values: '0+20x120' }
    alert_rule_test:
      - { eval_time: 1m, alertname: RaftlyWritesFailing }
      - eval_time: 8m
        alertname: RaftlyWritesFailing
        exp_alerts:
          - exp_labels: { job: raftly, severity: warning }
            exp_annotations: { summary: "20% of the writes fail" }

  # -- node1 restarts again and again; node2 was restarted only twice, by an operator. --
  - name: restarting
    interval: 1m
    input_series:
      - { series: 'process_start_time_seconds{job="raftly",node="node1"}', values: '100 200 300 400 500 600x15' }
      - { series: 'process_start_time_seconds{job="raftly",node="node2"}', values: '100 200 300x18' }
    alert_rule_test:
      - { eval_time: 3m, alertname: RaftlyRestarting }
      - eval_time: 10m
        alertname: RaftlyRestarting
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: warning }
            exp_annotations: { summary: "node1 started 5 times in 15 minutes" }

  # -- After ten minutes, node1 reports every problem that the checks of its data can find. --
  - name: corrupt data
    interval: 1m
    input_series:
      - { series: 'raftly_state_differences_total{job="raftly",node="node1"}', values: '0x10 1x10' }
      - { series: 'raftly_corruptions_total{job="raftly",node="node1",place="state"}', values: '0x10 1x10' }
      - { series: 'raftly_corruptions_total{job="raftly",node="node1",place="log"}', values: '0x10 1x10' }
      - { series: 'raftly_scrub_age_seconds{job="raftly",node="node1"}', values: '0x10 90000x10' }
    alert_rule_test:
      - { eval_time: 9m, alertname: RaftlyStatesDiffer }
      - eval_time: 15m
        alertname: RaftlyStatesDiffer
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: critical }
            exp_annotations:
              summary: "node1 and a peer had different data after applying the same entries"
      - { eval_time: 9m, alertname: RaftlyStateCorrupt }
      - eval_time: 15m
        alertname: RaftlyStateCorrupt
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: critical }
            exp_annotations:
              summary: "node1 found its state corrupt, and may have served wrong values"
      - { eval_time: 9m, alertname: RaftlyFileCorrupt }
      - eval_time: 15m
        alertname: RaftlyFileCorrupt
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: warning, place: log }
            exp_annotations:
              summary: "node1 found a corrupt or unreadable log file"
      - { eval_time: 9m, alertname: RaftlyScrubOverdue }
      - eval_time: 15m
        alertname: RaftlyScrubOverdue
        exp_alerts:
          - exp_labels: { job: raftly, node: node1, severity: warning }
            exp_annotations:
              summary: "node1 has not completed a check of its data for a day"

  # -- node3 installed two snapshots within a few minutes; node2 installed one after an outage. --
  - name: snapshot loop
    interval: 1m
    input_series:
      - { series: 'raftly_snapshots_installed_total{job="raftly",node="node2"}', values: '0x10 1x30' }
      - { series: 'raftly_snapshots_installed_total{job="raftly",node="node3"}', values: '0x10 1x3 2x27' }
    alert_rule_test:
      - { eval_time: 12m, alertname: RaftlySnapshotLoop }
      - eval_time: 18m
        alertname: RaftlySnapshotLoop
        exp_alerts:
          - exp_labels: { job: raftly, node: node3, severity: warning }
            exp_annotations:
              summary: "node3 installed 2 snapshots in ten minutes"
              description: "The node falls behind faster than it can catch up, usually because its disk or its network is slow. With a larger -keep-log-mib on the other nodes it can catch up from the log instead of a snapshot."
      - { eval_time: 40m, alertname: RaftlySnapshotLoop }
