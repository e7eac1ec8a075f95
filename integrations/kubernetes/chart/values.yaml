# The first four values are required. The options that they set are described by 'lbkube --help'.

image:
  # The repository to which you have copied the image, such as registry.example.com/lbkube.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# The name of this Kubernetes cluster in quorumlb. It must be unique and never change.
clusterId: ""

# The addresses for Services. Pools are used in order; a manual one only on request.
#   - {name: lan, ranges: [192.0.2.100-192.0.2.149, "2001:db8::100/120"], manual: false}
addressPools: []

# The HTTP API of the quorumlb nodes, as HOST:PORT.
endpoints: []

credentials:
  # A Secret in the release's namespace, which you create.
  secretName: lbkube
  # certificate: the Secret has ca.crt, client.crt and client.key. token: it has ca.crt and token.
  type: certificate
  # The name in the nodes' certificates. Default: the endpoint's host.
  serverName: ""

# An empty value keeps the default of lbkube.
loadBalancerClass: ""
defaultClass: false
forwarding: ""
routedSegment: ""
# Traffic goes only to Nodes with all these labels.
trafficNodeSelector: {}
nodeDrain: ""
# 0 keeps the default.
proxyHealthPort: 0
probeInterval: ""
probeTimeout: ""
leaseDuration: ""

# One replica holds the Lease, and the others stand by.
replicas: 2
# Additional JVM options, such as -Xmx1g. Raise the memory limit with the heap.
javaOptions: ""
resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 640Mi}

# These apply to the controller's own pods.
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
