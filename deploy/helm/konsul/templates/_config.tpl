{{/* The settings of both roles. Takes the root context and the role. */}}
{{- define "konsul.agentConfig" -}}
{{- $root := first . -}}
{{- $release := $root.Release -}}
data_dir           = "/consul/data"
security_file      = "/consul/security/konsul-{{ last . }}-security.json"
domain             = "{{ $root.Values.domain }}"
auto_reload_config = true
{{- if eq $root.Values.join.provider "kubernetes" }}
retry_join         = ["provider=k8s namespace={{ $release.Namespace }} label_selector=\"app={{ $release.Name }}-server\""]
{{- else }}
retry_join         = ["{{ $release.Name }}-server"]
{{- end }}
retry_interval     = "5s"
# The names under which pods reach the HTTP API without TLS and without a token.
http_config {
  allowed_hosts = [
    "*.{{ $release.Name }}-server",
    "*.{{ $release.Namespace }}",
    "*.{{ $release.Namespace }}.svc",
    "*.{{ $release.Namespace }}.svc.{{ $root.Values.clusterDomain }}",
  ]
}
{{- if $root.Values.metrics.consulNames }}
telemetry {
  prometheus_retention_time = "1m"
  disable_hostname          = true
}
{{- end }}
{{- end }}

{{- define "konsul.serverConfig" -}}
server           = true
bootstrap_expect = {{ .Values.servers.replicas }}
client_addr      = "0.0.0.0"
{{- if not .Values.servers.plainHttp }}
# Only `kubectl exec` and `kubectl port-forward` reach the port without TLS.
addresses { http = "127.0.0.1" }
{{- end }}
# The WAN pool needs UDP between pods. Network areas replace it.
ports { serf_wan = -1 }
ui_config { enabled = {{ .Values.ui.enabled }} }
{{- if .Values.servers.redundancyZones }}
autopilot { redundancy_zone_tag = "zone" }
{{- end }}

{{ include "konsul.agentConfig" (list . "server") }}
{{- end }}

{{- define "konsul.clientConfig" -}}
{{ include "konsul.agentConfig" (list . "client") }}
{{- end }}
