{{/* The arguments of lbkube, one per line. */}}
{{- define "lbkube.arguments" -}}
--cluster-id={{ .Values.clusterId }}
{{- range .Values.addressPools }}
--address-pool={{ .name }}={{ join "," .ranges | nospace }}
{{- if .manual }}
--manual-pool={{ .name }}
{{- end }}
{{- end }}
--endpoints={{ join "," .Values.endpoints }}
--tls-ca=/etc/lbkube/ca.crt
{{- if eq .Values.credentials.type "token" }}
--token-file=/etc/lbkube/token
{{- else }}
--tls-cert=/etc/lbkube/client.crt
--tls-key=/etc/lbkube/client.key
{{- end }}
{{- with .Values }}
{{- range $option, $value := dict "tls-server-name" .credentials.serverName "class" .loadBalancerClass "forwarding" .forwarding
      "routed-segment" .routedSegment "node-drain" .nodeDrain "proxy-health-port" .proxyHealthPort
      "probe-interval" .probeInterval "probe-timeout" .probeTimeout "lease-duration" .leaseDuration }}
{{- if $value }}
--{{ $option }}={{ $value }}
{{- end }}
{{- end }}
{{- if .defaultClass }}
--default-class
{{- end }}
{{- range $key, $value := .trafficNodeSelector }}
--node-selector={{ $key }}={{ $value }}
{{- end }}
{{- end }}
--lease-namespace={{ .Release.Namespace }}
--http=:7410
{{- end }}

{{/* The name of every object. */}}
{{- define "lbkube.name" -}}
{{ if contains "lbkube" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-lbkube{{ end }}
{{- end }}
