# Values for the chart, with the addresses of docs/getting-started/kubernetes.md. The manifests in deploy/ are rendered from them.
image:
  repository: registry.example.com/lbkube
clusterId: prod
addressPools:
  - name: lan
    ranges: [192.0.2.100-192.0.2.149]
endpoints: ["192.0.2.11:7403", "192.0.2.12:7403", "192.0.2.13:7403"]
