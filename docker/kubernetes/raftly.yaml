# Runs three nodes on three machines: kubectl apply -f raftly.yaml
# To change their number: kubectl scale statefulset raftly --replicas=5
# With only one machine, as with kind or minikube, use the variant in one-machine/.
#
# Build the image raftly:0.1.0 with `make docker-build`, push it to a registry that the cluster can reach, and set its
# name below. docs/operations/containers.md explains how pods join, leave and are replaced.
---
# Gives the nodes stable DNS names, such as raftly-0.raftly-peers. They must resolve before a node is ready, because a
# node needs its peers to become ready.
apiVersion: v1
kind: Service
metadata:
  name: raftly-peers
  labels: { app.kubernetes.io/name: raftly }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: raftly }
  ports:
    - { name: grpc, port: 7001 }
    - { name: http, port: 8001 }
---
# The service for clients. It selects any ready node, which forwards requests to the leader.
apiVersion: v1
kind: Service
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
spec:
  selector: { app.kubernetes.io/name: raftly }
  ports:
    - { name: http, port: 80, targetPort: http }
---
# Only the nodes may use the port for peers, and only the pods of this namespace the port for clients. To admit others,
# such as Prometheus or an ingress controller, add a second policy.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
spec:
  podSelector: { matchLabels: { app.kubernetes.io/name: raftly } }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: { app.kubernetes.io/name: raftly } } }]
      ports: [{ port: 7001 }]
    - from: [{ podSelector: {} }]
      ports: [{ port: 8001 }]
---
# Drains and upgrades may stop only one node at a time, so that a majority keeps running.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: raftly } }
---
# Records whether a cluster was ever created. raftly-0 sets the key "begun" when it creates the cluster, and never
# creates a second one after that. To start a new cluster after all volumes were lost, delete this ConfigMap and apply
# it again.
apiVersion: v1
kind: ConfigMap
metadata:
  name: raftly-cluster
  labels: { app.kubernetes.io/name: raftly }
---
# The permissions that pod.sh needs: to read the number of replicas, and to read and change the ConfigMap above.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
rules:
  - apiGroups: [apps]
    resources: [statefulsets/scale]
    resourceNames: [raftly]
    verbs: [get]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [raftly-cluster]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: raftly }
subjects: [{ kind: ServiceAccount, name: raftly }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftly
  labels: { app.kubernetes.io/name: raftly }
spec:
  serviceName: raftly-peers
  # Use an odd number of replicas. Scaling to 0 stops all nodes but keeps them as members. Do not use an autoscaler,
  # because more nodes do not speed up writes.
  replicas: 3
  # Start all pods at the same time. After an outage, a single node cannot become ready, because it has no majority.
  podManagementPolicy: Parallel
  # Keep the volumes: a pod that could not leave the cluster is still a member and needs its data.
  persistentVolumeClaimRetentionPolicy: { whenScaled: Retain, whenDeleted: Retain }
  updateStrategy: { type: RollingUpdate }
  selector: { matchLabels: { app.kubernetes.io/name: raftly } }
  template:
    metadata:
      labels: { app.kubernetes.io/name: raftly }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8001"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: raftly
      automountServiceAccountToken: true
      enableServiceLinks: false
      # The server stops within 5 s. But when several nodes leave the cluster, each has to wait for the others, because
      # there can be only one membership change at a time.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          # Never run two nodes on one machine, because both would fail together.
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector: { matchLabels: { app.kubernetes.io/name: raftly } }
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector: { matchLabels: { app.kubernetes.io/name: raftly } }
      containers:
        - name: raftly
          image: raftly:0.1.0
          imagePullPolicy: IfNotPresent
          env:
            - name: ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            # GRPC and HTTP are the addresses at which pods reach each other; pod.sh replaces "@" with the ordinal of a
            # pod. JOIN is the address of the service for clients.
            - { name: GRPC, value: "raftly-@.raftly-peers.$(NAMESPACE).svc.cluster.local:7001" }
            - { name: HTTP, value: "raftly-@.raftly-peers.$(NAMESPACE).svc.cluster.local:8001" }
            - { name: JOIN, value: "http://raftly:80" }
            # The host names that clients inside the Kubernetes cluster use. Add the host name of an ingress, if there
            # is one.
            - name: HOSTS
              value: "raftly,raftly.$(NAMESPACE),raftly.$(NAMESPACE).svc,.raftly-peers,.$(NAMESPACE).svc.cluster.local"
            - { name: DATA, value: /data }
            - { name: KUBERNETES, value: "https://kubernetes.default.svc" }
            - { name: ACCOUNT, value: /var/run/secrets/kubernetes.io/serviceaccount }
            # Clients may not inject network faults.
            - { name: RAFTLY_CHAOS, value: "false" }
            # Additional flags for raftly-server. The overlay in secure/ sets the TLS and token flags here. It also sets
            # TOKEN and CA, the paths of the access token and the CA certificates that pod.sh uses.
            - { name: FLAGS, value: "" }
          command: [pod.sh, start]
          # Removes the node from the cluster if the StatefulSet was scaled down. Kubernetes discards the output of
          # hooks, so it is redirected to the output of the node.
          lifecycle:
            preStop:
              exec: { command: [/bin/sh, -c, "exec pod.sh stop 2>/proc/1/fd/2"] }
          ports:
            - { name: grpc, containerPort: 7001 }
            - { name: http, containerPort: 8001 }
          # Allows up to five minutes for a start, because reading a long log takes time.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 150
          # A node is ready if it knows a leader, so that it can serve requests.
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            failureThreshold: 2
          # A node is alive if it responds, even without a leader: restarting it would not help to elect one.
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 2Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: { app.kubernetes.io/name: raftly }
      spec:
        accessModes: [ReadWriteOncePod]
        resources: { requests: { storage: 10Gi } }
