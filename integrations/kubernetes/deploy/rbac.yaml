# Generated from the Helm chart by integrations/kubernetes/render-manifests.
# The identity and permissions of lbkube, whether it runs in a pod or on a host.
apiVersion: v1
kind: Namespace
metadata:
  name: quorumlb-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: lbkube
  namespace: "quorumlb-system"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: lbkube
rules:
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, patch]   # patch sets the finalizer
- apiGroups: [""]
  resources: [services/status]
  verbs: [patch]
- apiGroups: [""]
  resources: [nodes]
  verbs: [list, watch]
- apiGroups: [""]
  resources: [events]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: lbkube
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: lbkube
subjects:
- kind: ServiceAccount
  name: lbkube
  namespace: "quorumlb-system"
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: lbkube
  namespace: "quorumlb-system"
rules:
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, create, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: lbkube
  namespace: "quorumlb-system"
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: lbkube
subjects:
- kind: ServiceAccount
  name: lbkube
  namespace: "quorumlb-system"
