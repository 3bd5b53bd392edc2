{{/* The settings of both roles. Takes the root context and the role. */}}
{{- define "konsul.agentConfig" -}}
{{- $root := first . -}}
{{- $release := $root.Release -}}
{{- $name := include "konsul.name" $root -}}
data_dir           = "/consul/data"
security_file      = "/consul/security/konsul-{{ last . }}-security.json"
domain             = "{{ $root.Values.domain }}"
auto_reload_config = true
{{- if ($root.Values.externalServers).enabled }}
retry_join         = {{ toRawJson ($root.Values.externalServers).join }}
{{- else if eq $root.Values.join.provider "kubernetes" }}
retry_join         = ["provider=k8s namespace={{ $release.Namespace }} label_selector=\"app={{ $name }}-server\""]
{{- else }}
retry_join         = ["{{ $name }}-server"]
{{- end }}
retry_interval     = "5s"
# The names under which pods reach the HTTP API without TLS and without a token.
http_config {
  allowed_hosts = [
    "*.{{ $name }}-server",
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
{{- if .Values.servers.tlsSecret }}
tls {
  https {
    cert_file = "/consul/https/tls.crt"
    key_file  = "/consul/https/tls.key"
  }
}
{{- end }}
# The WAN pool needs UDP between pods. Network areas replace it.
ports { serf_wan = -1 }
ui_config { enabled = {{ .Values.ui.enabled }} }
{{- if .Values.servers.redundancyZones }}
autopilot { redundancy_zone_tag = "zone" }
{{- end }}
{{- if or (.Values.agentless).callers (.Values.agentless).checkTargets }}
agentless {
  callers       = {{ .Values.agentless.callers | default list | toRawJson }}
  check_targets = {{ .Values.agentless.checkTargets | default list | toRawJson }}
  {{- with .Values.agentless.trustedProxies }}
  trusted_proxies = {{ toRawJson . }}
  {{- end }}
  {{- if .Values.agentless.listAll }}
  list_all = true
  {{- end }}
}
{{- end }}

{{ include "konsul.agentConfig" (list . "server") }}
{{- end }}

{{/* A file of its own, outside the pods' checksum: the servers reload it, so a new spoke restarts nobody. */}}
{{- define "konsul.areaConfig" -}}
# The network areas with other datacenters.
{{- range .Values.areas }}
area {
  {{- range $key, $value := . }}
  {{ snakecase $key }} = {{ toRawJson $value }}
  {{- end }}
}
{{- end }}
{{- end }}

{{- define "konsul.clientConfig" -}}
{{ include "konsul.agentConfig" (list . "client") }}
{{- end }}

{{/* Refuses values with which the existing servers would fail. Takes the root context and the data of their ConfigMap. */}}
{{- define "konsul.refuseChanges" -}}
{{- $values := (first .).Values -}}
{{- $advice := "give the values of the install again" -}}
{{- $datacenter := get (last .) "datacenter" | default $values.datacenter -}}
{{- if ne $datacenter $values.datacenter }}
{{- fail (printf "datacenter is %q, but the servers' data belongs to %q; %s" $values.datacenter $datacenter $advice) }}
{{- end }}
{{- $settings := get (last .) "server.hcl" | default (get (last .) "client.hcl") -}}
{{- $domain := regexFind `(?m)^domain *= *"[^"]+` $settings | splitList `"` | last | default $values.domain -}}
{{- if ne $domain $values.domain }}
{{- fail (printf "domain is %q, but the agents' certificates name %q; %s, and set alt_domain in clients.extraConfig for a second domain" $values.domain $domain $advice) }}
{{- end }}
{{- $count := regexFind `(?m)^bootstrap_expect *= *\d+` $settings | regexFind `\d+` | atoi -}}
{{- if and (not ($values.externalServers).enabled) (le (mul 2 $values.servers.replicas) (int64 $count)) }}
{{- $steps := ternary ", or remove one server at a time, down to two" "" (gt $count 2) }}
{{- fail (printf "servers.replicas is %d, which is no majority of the %d servers, so they would have no leader; %s%s" (int $values.servers.replicas) $count $advice $steps) }}
{{- end }}
{{- end }}
