# The part of Argo CD's Application that preflight reads. Argo CD itself does not run.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: applications.argoproj.io}
spec:
  group: argoproj.io
  scope: Namespaced
  names: {kind: Application, plural: applications}
  versions:
    - {name: v1alpha1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: applications}
rules: [{apiGroups: [argoproj.io], resources: [applications], verbs: [list]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: applications}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: applications}
subjects: [{kind: ServiceAccount, name: migrator, namespace: kafka}]
