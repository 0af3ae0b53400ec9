# Recording rules for the Grafana dashboard, and alerting rules. Each Prometheus job is one cluster, so several clusters
# can share a Prometheus. A job's name must begin with "raftly": a cluster that is down has no metrics by which to
# recognize it. rules_test.yml tests every alert; docker/check.sh runs these tests.
groups:
  - name: raftly-recorded
    rules:
      # Number of leaders. The second operand makes it 0 instead of missing when no node can be scraped.
      - record: raftly:leaders:count
        expr: sum by (job) (raftly_state == bool 2) or sum by (job) (up{job=~"raftly.*"} * 0)
      - record: raftly:leader_changes:increase10m
        expr: max by (job) (increase(raftly_leader_changes_total[10m]))
      - record: raftly:wal_fsync_ms:p99_5m
        expr: histogram_quantile(0.99, sum by (job, node, le) (rate(raftly_wal_fsync_duration_ms_bucket[5m])))
      - record: raftly:disk_free:ratio
        expr: raftly_disk_free_bytes / raftly_disk_size_bytes
      # A write through a follower is counted there and at the leader. The leader counts them all, so it has the maximum.
      - record: raftly:proposals:rate1m
        expr: >-
          max by (job, outcome) (rate(raftly_proposals_total{outcome="committed"}[1m]))
          or sum by (job, outcome) (rate(raftly_proposals_total[1m]))
      - record: raftly:proposals_failed:ratio5m
        expr: >-
          sum by (job) (rate(raftly_proposals_total{outcome=~"timed_out|queue_full|disk_full|memory_full|overwritten"}[5m]))
          / sum by (job) (rate(raftly_proposals_total[5m]))

  - name: raftly-alerts
    rules:
      # Every node assesses the cluster (GET /api/cluster/health), and the alerts report the problems that it finds. A
      # node that is cut off believes that the cluster is down. So its assessment counts only if no node sees a working
      # majority. Prometheus evaluates the rules of a group in order, so the alerts see current values.
      - record: raftly:health_state
        expr: >-
          raftly_health_state and on (job, node) raftly_health_failures_tolerated >= 0
          or (raftly_health_state unless on (job) raftly_health_failures_tolerated >= 0)
      # One series for each problem. Its label `node` names the node that has the problem, not the node that reports it.
      - record: raftly:health_problem
        expr: >-
          max by (job, kind, node) (label_replace(
          max by (job, kind, member) (raftly_health_problem and on (job, node) raftly:health_state),
          "node", "$1", "member", "(.*)"))

      - alert: RaftlyNoLeader
        expr: max by (job) (raftly:health_problem{kind="no_leader"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The cluster has no leader: writes and linearizable reads fail"
          description: >-
            An election normally takes less than a second. A majority of the nodes is running, so check that they can
            reach each other's gRPC ports. `raftly-client ADDR health` shows whether injected faults are the cause.

      - alert: RaftlyTwoLeaders
        expr: raftly:leaders:count > 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} nodes report that they are the leader"
          description: >-
            A leader that has lost its majority steps down within an election timeout. One that has not done so for 30
            seconds is stuck. It cannot commit anything, so requests to it time out. Restart it.

      - alert: RaftlyLeaderFlapping
        expr: >-
          max by (job) (raftly:health_problem{kind="frequent_elections"})
          or raftly:leader_changes:increase10m > 6
        labels: { severity: warning }
        annotations:
          summary: "The cluster elects new leaders too often"
          description: >-
            Every change interrupts writes. Usual causes are an election timeout that is too short for the network or
            the disks, a node that pauses, and a link that loses messages.

      - alert: RaftlyFollowerBehind
        expr: max by (job, node) (raftly:health_problem{kind="lagging"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} lags more than 5 seconds behind the leader"
          description: >-
            If another node fails, writes may have to wait until this one has caught up.

      - alert: RaftlySlowSyncs
        expr: >-
          max by (job, node) (raftly:health_problem{kind="disk_slow"})
          or raftly:wal_fsync_ms:p99_5m > 50
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.node }} is slow or stalled"
          description: >-
            Every write waits until a majority of the nodes has synced it. Use a faster disk, or one for the log
            alone. If that is not possible, raise -heartbeat and -election-timeout; their defaults are 50 and 150 ms.

      - alert: RaftlyNodeDown
        expr: >-
          max by (job, node) (raftly:health_problem{kind="node_unreachable"})
          or max by (job, node) (up{job=~"raftly.*"}) == 0
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} does not respond"
          description: >-
            The cluster keeps working while a majority of its nodes is running. If this node has lost its data
            directory, replace it as a member.

      - alert: RaftlyNodeCutOff
        expr: max by (job, node) (raftly:health_problem{kind=~"not_acknowledging|directory_lost|bootstrap_blocked|address_wrong"})
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} is running, but does not acknowledge the leader's messages"

      - alert: RaftlyRequestsFailing
        expr: max by (job, node) (raftly:health_problem{kind=~"requests_failing|leader_unreachable"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "Client requests through {{ $labels.node }} fail"
          description: "`raftly-client ADDR health` prints the evidence and what to do."

      - alert: RaftlyQuorumLost
        expr: >-
          max by (job) (raftly:health_problem{kind="no_quorum"})
          or max by (job) (up{job=~"raftly.*"}) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "No majority of the voters is available: writes fail"

      - alert: RaftlyDiskNearlyFull
        expr: max by (job, node) (raftly:health_problem{kind=~"disk_nearly_full|inodes_low"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The disk of {{ $labels.node }} is nearly full"
          description: >-
            The log needs up to 2.5 times -snapshot-log-mib, and the data directory also holds two snapshots. Check
            whether other programs fill this disk. When it is full, writes fail with status 507, and a leader steps
            down.

      - alert: RaftlyStorageLost
        expr: max by (job, node) (raftly:health_problem{kind=~"storage_lost|file_damaged"})
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} has lost its data directory, or a file in it"
          description: "Do not restart the node yet. `raftly-client ADDR health` prints the evidence and what to do."

      - alert: RaftlyCannotRestart
        expr: max by (job, node) (raftly:health_problem{kind="cannot_restart"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "A file that {{ $labels.node }} needs to start is missing or invalid"

      - alert: RaftlyProcessNearLimit
        expr: raftly:health_problem{kind=~"descriptors_low|machine_memory_low"}
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has the problem {{ $labels.kind }}"

      - alert: RaftlyDiskFull
        expr: >-
          max by (job, node) (raftly:health_problem{kind="disk_full"})
          or sum by (job, node) (increase(raftly_proposals_total{outcome="disk_full"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} rejects writes because its disk is full"

      - alert: RaftlyMemoryNearlyFull
        expr: max by (job, node) (raftly:health_problem{kind="memory_nearly_full"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The data of {{ $labels.node }} uses more than 80% of -memory-limit-mib"

      - alert: RaftlyTooManyLeases
        expr: max by (job) (raftly:health_problem{kind="too_many_leases"})
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "An application has used more than 80% of its leases"

      - alert: RaftlyMemoryFull
        expr: >-
          max by (job) (raftly:health_problem{kind="memory_full"})
          or sum by (job) (increase(raftly_proposals_total{outcome="memory_full"}[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "The cluster rejects writes because its data has reached -memory-limit-mib"

      - alert: RaftlyPeersCannotConnect
        expr: raftly_peer_port_accepting == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} cannot accept connections from its peers"

      - alert: RaftlyWritesFailing
        expr: raftly:proposals_failed:ratio5m > 0.05
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the writes fail"

      - alert: RaftlyRestarting
        expr: changes(process_start_time_seconds{job=~"raftly.*"}[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} started {{ $value | printf \"%.0f\" }} times in 15 minutes"

      - alert: RaftlyStatesDiffer
        expr: >-
          max by (job, node) (raftly:health_problem{kind="states_differ"})
          or (max by (job, node) (increase(raftly_state_differences_total[1h]))
          unless on (job) raftly:health_problem{kind="states_differ"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} and a peer had different data after applying the same entries"

      - alert: RaftlyStateCorrupt
        expr: >-
          max by (job, node) (raftly:health_problem{kind="state_corrupt"})
          or sum by (job, node) (increase(raftly_corruptions_total{place="state"}[1h])) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.node }} found its state corrupt, and may have served wrong values"

      - alert: RaftlyFileCorrupt
        expr: increase(raftly_corruptions_total{place!="state"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} found a corrupt or unreadable {{ $labels.place }} file"

      - alert: RaftlyScrubOverdue
        expr: raftly_scrub_age_seconds > 86400
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has not completed a check of its data for a day"

      - alert: RaftlySnapshotOverdue
        expr: max by (job, node) (raftly:health_problem{kind="snapshot_overdue"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} has taken no snapshot although its log exceeds the limit"
          description: >-
            The log grows until a snapshot is taken. Search the node's log output for "snapshot failed" to see the
            reason. The usual cause is a full disk.

      - alert: RaftlySnapshotLoop
        expr: increase(raftly_snapshots_installed_total[10m]) >= 1.5
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.node }} installed {{ $value | printf \"%.0f\" }} snapshots in ten minutes"
          description: >-
            The node falls behind faster than it can catch up, usually because its disk or its network is slow. With a
            larger -keep-log-mib on the other nodes it can catch up from the log instead of a snapshot.

      - alert: RaftlyCertificateExpires
        expr: max by (job, node) (raftly:health_problem{kind=~"certificate_expires|certificate_invalid"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.node }} expires soon, has expired or is invalid"

      # These kinds of problem are normal for a few minutes, for example during an upgrade or a change of members.
      - alert: RaftlyDegraded
        expr: raftly:health_problem{kind=~"no_report|two_voters|cannot_vote|repairing|versions_differ|fault_injected"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The cluster has had the problem {{ $labels.kind }} for 15 minutes"
          description: "`raftly-client ADDR health` prints the evidence and what to do."
