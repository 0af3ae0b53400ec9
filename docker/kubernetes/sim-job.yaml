# Runs a million seeds of the simulator on the machines of a Kubernetes cluster: kubectl create -f sim-job.yaml
#
# Work item i runs the seeds FIRST + i * SIZE to FIRST + (i + 1) * SIZE - 1. If a seed fails, its item is marked as
# failed and reports the seed; the other items continue. These commands list the failed items and the failed seeds:
#
#   kubectl get job raftly-seeds -o jsonpath='{.status.failedIndexes}'
#   kubectl get pods -l job-name=raftly-seeds --field-selector=status.phase=Failed \
#     -o jsonpath='{range .items[*]}{.status.containerStatuses[0].state.terminated.message}{end}'
#
# `raftly-sim --seed N --trace` repeats a failed seed on any machine and prints every event.
apiVersion: batch/v1
kind: Job
metadata:
  name: raftly-seeds
  labels: { app.kubernetes.io/name: raftly-sim }
spec:
  completionMode: Indexed
  completions: 1000
  parallelism: 20
  # Count retries for each work item separately, so that a lost machine or a failed seed does not affect other items.
  backoffLimitPerIndex: 2
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{ type: DisruptionTarget, status: "True" }]
      # Do not retry after a safety violation (1), a liveness violation (2), a run that is not deterministic (3),
      # undecided histories (4) or wrong usage (64): the result would be the same.
      - action: FailIndex
        onExitCodes: { containerName: sim, operator: In, values: [1, 2, 3, 4, 64] }
  template:
    metadata:
      labels: { app.kubernetes.io/name: raftly-sim }
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: raftly-sim } }
      containers:
        - name: sim
          image: raftly:0.1.0
          imagePullPolicy: IfNotPresent
          env:
            - { name: FIRST, value: "1" }
            - { name: SIZE, value: "1000" }
          # Writes the full report to the pod's log, and the failed seeds to its termination message (at most 4 KiB).
          command:
            - /bin/sh
            - -uc
            - |
              first=$((FIRST + JOB_COMPLETION_INDEX * SIZE))
              raftly-sim --seeds "$first-$((first + SIZE - 1))" --threads 1 >/tmp/report 2>&1
              code=$?
              cat /tmp/report
              grep -E '^(FAILED|  reproduce:)' /tmp/report | head -c 4000 >/dev/termination-log
              exit $code
          resources:
            requests: { cpu: "1", memory: 256Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
