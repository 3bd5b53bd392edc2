{{- if gt (len (include "konsul.name" .)) 40 }}
{{- fail "the name of the release may have 40 characters, because the names of pods and Services begin with it; fullnameOverride replaces it" }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled=false has no effect unless a parent chart names it as the condition of its dependency" }}
{{- end }}
{{- if (.Values.externalServers).enabled }}
{{- if eq .Values.join.provider "kubernetes" }}
{{- fail "join.provider=kubernetes cannot find external servers; give their addresses in externalServers.join" }}
{{- end }}
{{- if or (.Values.agentless).callers (.Values.agentless).checkTargets }}
{{- fail "agentless has no effect on external servers; set the block agentless in their own configuration" }}
{{- end }}
{{- if .Values.areas }}
{{- fail "areas has no effect on external servers; put area blocks into their own configuration" }}
{{- end }}
{{- if and .Values.logins.enabled (not (.Values.externalServers).kubernetesAddress) }}
{{- fail "logins need externalServers.kubernetesAddress, at which the servers reach Kubernetes" }}
{{- end }}
{{- end }}
{{- /* Consul's chart has its main values below `global`, which the schema must allow for parent charts. */}}
{{- if and .Chart.IsRoot .Values.global }}
{{- fail (printf "global.%s has no effect; this chart has datacenter, domain and image at the top level" (keys .Values.global | sortAlpha | first)) }}
{{- end }}
{{- if regexMatch ":[^/]*$" .Values.image.repository }}
{{- fail "image.repository ends with a tag or digest, which belongs in image.tag, as TAG or TAG@DIGEST" }}
{{- end }}
{{- with (lookup "v1" "ConfigMap" .Release.Namespace (include "konsul.name" .)).data }}
{{- include "konsul.refuseChanges" (list $ .) }}
{{- end -}}
# The settings of all pods.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "konsul.metadata" (list . "") | nindent 2 }}
  annotations:
    # A new install compares its values with these settings, since the volumes outlast an uninstall.
    helm.sh/resource-policy: keep
data:
  # Choose this name before the first start.
  datacenter: {{ quote .Values.datacenter }}
  {{- if .Values.gateways.enabled }}
  # Other datacenters reach the load balancer of the gateways at this address.
  wan-address: {{ quote .Values.gateways.wanAddress }}
  {{- end }}
  {{- if not (.Values.externalServers).enabled }}
  server.hcl: |
    {{- include "konsul.serverConfig" . | nindent 4 }}
  areas.hcl: |
    {{- include "konsul.areaConfig" . | nindent 4 }}
  {{- end }}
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
