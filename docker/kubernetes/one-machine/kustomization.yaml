# Runs all pods of ../raftly.yaml on one machine, as with kind or minikube:
#
#   kubectl kustomize --load-restrictor=LoadRestrictionsNone . | kubectl apply -f -
#
# Use this only to try Raftly. The cluster survives the loss of a pod, but not the loss of the machine.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [../raftly.yaml]
patches:
  - target: { kind: StatefulSet, name: raftly }
    patch: |
      - op: remove
        path: /spec/template/spec/affinity
      # Kubernetes supports ReadWriteOncePod only for CSI volumes, and kind and minikube use directories of the host.
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/accessModes
        value: [ReadWriteOnce]
  # Let the dashboard inject network faults.
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: raftly }
      spec: { template: { spec: { containers: [{ name: raftly, env: [{ name: RAFTLY_CHAOS, value: "true" }] }] } } }
