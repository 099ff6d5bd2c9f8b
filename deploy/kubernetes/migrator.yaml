# The migrator service in the brokers' namespace. See docs/kubernetes.md.
apiVersion: v1
kind: ServiceAccount
metadata: {name: migrator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: migrator}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get, list, patch]}
  - {apiGroups: [""], resources: [pods], verbs: [get, create, patch, delete]}  # it creates only trial pods
  - {apiGroups: [""], resources: [pods/exec], verbs: [get, create]}
  - {apiGroups: [""], resources: [pods/log, configmaps], verbs: [get]}
  - {apiGroups: [""], resources: [secrets], verbs: [get, list, create, patch, delete]}  # Helm lists its releases
  # To fit new pods to the namespace's limits, and to check that nothing selects the labels that it requires:
  - {apiGroups: [""], resources: [limitranges, services, replicationcontrollers], verbs: [list]}
  - {apiGroups: [apps], resources: [replicasets, daemonsets], verbs: [list]}
  - {apiGroups: [policy], resources: [poddisruptionbudgets], verbs: [list]}
  - {apiGroups: [networking.k8s.io], resources: [networkpolicies], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: migrator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: migrator}
subjects:
  - {kind: ServiceAccount, name: migrator}
---
# A trial pod runs a broker's entrypoint, and must not reach the cluster.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: migrator-trial}
spec:
  podSelector:
    matchLabels: {migrator/trial: "true"}
  policyTypes: [Ingress, Egress]
---
# A StatefulSet never runs two pods on the same journal.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: migrator}
spec:
  replicas: 1
  serviceName: migrator
  selector:
    matchLabels: {app.kubernetes.io/name: migrator}
  template:
    metadata:
      labels: {app.kubernetes.io/name: migrator}
    spec:
      serviceAccountName: migrator
      enableServiceLinks: false            # a Service named migrator would set MIGRATOR_ variables
      terminationGracePeriodSeconds: 600   # the service starts a stopped node before it exits
      securityContext:
        runAsNonRoot: true
        runAsUser: 8420
        runAsGroup: 8420
        fsGroup: 8420
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: migrator
          image: migrator-kubectl:1        # build it from the Containerfile in this directory
          command:
            - sh
            - -c
            - |
              trap exit TERM
              until [ -f /etc/migrator/migrations.yaml ]; do sleep 2; done
              exec migrator serve --config /etc/migrator/migrations.yaml --data /var/lib/migrator/data
          env:
            # Only `kubectl exec` and `kubectl port-forward` reach this address.
            - {name: MIGRATOR_LISTEN, value: "127.0.0.1:8420"}
            - {name: HOME, value: /tmp}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/migrator}
            - {name: config, mountPath: /etc/migrator, readOnly: true}
            - {name: tls, mountPath: /etc/migrator-tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: config, configMap: {name: migrator, optional: true}}
        - {name: tls, secret: {secretName: migrator-tls, optional: true, defaultMode: 0440}}
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
