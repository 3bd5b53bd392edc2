{{- define "konsul.monitor" -}}
{{- $root := first . -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "konsul.metadata" (list $root (print "-" (last .))) | nindent 2 }}
    {{- with $root.Values.metrics.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "konsul.labels" $root | nindent 6 }}
      app.kubernetes.io/component: {{ last . }}
  endpoints:
{{- end }}

{{- if .Values.metrics.serviceMonitor }}
{{- $metrics := .Values.metrics }}
{{- range $role := compact (list (ternary "server" "" (not (.Values.externalServers).enabled)) (ternary "client" "" .Values.clients.enabled)) }}
---
{{ include "konsul.monitor" (list $ $role) }}
    {{- range $job := ternary (list "konsul" "consul") (list "konsul") $metrics.consulNames }}
    - port: https
      scheme: https
      interval: {{ $metrics.interval }}
      {{- if eq $job "konsul" }}
      path: /v1/agent/metrics/prometheus
      {{- else }}
      path: /v1/agent/metrics
      params: { format: [prometheus] }
      {{- end }}
      authorization:
        credentials: { name: {{ include "konsul.name" $ }}-metrics-token, key: token }
      tlsConfig:
        serverName: {{ $role }}.{{ $.Values.datacenter }}.{{ $.Values.domain }}
        ca: { secret: { name: {{ include "konsul.name" $ }}-ca, key: ca.pem } }
      # Alerts select their targets by the job's name.
      relabelings: [{ targetLabel: job, replacement: {{ $job }} }]
    {{- end }}
{{- end }}
{{- if .Values.gateways.enabled }}
---
# The metrics of the gateways have a Service of their own, so that the load balancer does not publish them.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "-gateway-metrics") | nindent 2 }}
    app.kubernetes.io/component: gateway
spec:
  clusterIP: None
  selector: { app: {{ include "konsul.name" . }}-mesh-gateway }
  ports:
    - { name: metrics, port: 9102 }
---
{{ include "konsul.monitor" (list . "gateway") }}
    - port: metrics
      path: /metrics
      interval: {{ $metrics.interval }}
      relabelings: [{ targetLabel: job, replacement: konsul-gateway }]
{{- end }}
{{- end }}
