"""Kubernetes and quorumlb in network namespaces; see docs/internals/kubernetes-rig.md."""
