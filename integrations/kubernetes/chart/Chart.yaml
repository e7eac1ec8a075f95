apiVersion: v2
name: lbkube
description: Serves Kubernetes Services of type LoadBalancer with a quorumlb cluster
type: application
# `make dist` sets both to the version of the release.
version: 1.4.0
appVersion: 1.4.0
keywords: [load-balancer, quorumlb]
