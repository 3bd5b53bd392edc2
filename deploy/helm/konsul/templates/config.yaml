{{- if gt (len .Release.Name) 40 }}
{{- fail "the name of the release may have 40 characters, because the names of pods and Services begin with it" }}
{{- end -}}
# The settings of all pods.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "konsul.metadata" (list . "") | nindent 2 }}
data:
  {{- $installed := dig "data" "datacenter" .Values.datacenter (lookup "v1" "ConfigMap" .Release.Namespace .Release.Name) }}
  {{- if ne $installed .Values.datacenter }}
  {{- fail (printf "datacenter is %q, but the servers' data belongs to %q; give the values of the install again" .Values.datacenter $installed) }}
  {{- end }}
  # Choose this name before the first start.
  datacenter: {{ quote .Values.datacenter }}
  {{- if .Values.gateways.enabled }}
  # Other datacenters reach the load balancer of the gateways at this address.
  wan-address: {{ quote .Values.gateways.wanAddress }}
  {{- end }}
  server.hcl: |
    {{- include "konsul.serverConfig" . | nindent 4 }}
  client.hcl: |
    {{- include "konsul.clientConfig" . | nindent 4 }}
  {{- with .Values.servers.extraConfig }}
  server_extra.hcl: {{ quote . }}
  {{- end }}
  {{- with .Values.clients.extraConfig }}
  client_extra.hcl: {{ quote . }}
  {{- end }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "konsul.metadata" (list . "-agent") | nindent 2 }}
