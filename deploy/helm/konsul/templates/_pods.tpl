{{/* The start of all names. Takes the root context. */}}
{{- define "konsul.name" -}}
{{ .Values.fullnameOverride | default .Release.Name }}
{{- end }}

{{/* The role whose agents answer DNS; empty if the chart runs neither. Takes the root context. */}}
{{- define "konsul.dnsRole" -}}
{{ if .Values.clients.enabled }}client{{ else if not (.Values.externalServers).enabled }}server{{ end }}
{{- end }}

{{/* The name and namespace of an object. Takes the root context and the suffix of the name. */}}
{{- define "konsul.metadata" -}}
{{- $root := first . -}}
name: {{ include "konsul.name" $root }}{{ last . }}
namespace: {{ toYaml $root.Release.Namespace }}
labels:
  {{- include "konsul.labels" $root | nindent 2 }}
{{- end }}

{{- define "konsul.labels" -}}
app.kubernetes.io/name: konsul
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The metadata of a pod. Takes the root context, the part's name, its values, and its configuration. */}}
{{- define "konsul.podMetadata" -}}
{{- $root := index . 0 -}}
{{- $annotations := deepCopy ((index . 2).podAnnotations | default dict) -}}
{{- with index . 3 }}
{{- $_ := set $annotations "checksum/config" (print . $root.Values.datacenter $root.Values.gateways.wanAddress | sha256sum | trunc 16) -}}
{{- end -}}
labels:
  app: {{ include "konsul.name" $root }}-{{ index . 1 }}
  {{- include "konsul.labels" $root | nindent 2 }}
  {{- range $key, $value := (index . 2).podLabels }}
  {{- if has $key (list "app" "app.kubernetes.io/name" "app.kubernetes.io/instance") }}
  {{- fail (printf "podLabels cannot set %q, because the chart finds its pods by that label" $key) }}
  {{- end }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
{{- with $annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The settings that all pods share. Takes the root context and the part's values. */}}
{{- define "konsul.pod" -}}
{{- $values := (first .).Values -}}
# Kubernetes would set variables such as KONSUL_PORT for the services of the namespace.
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- with $values.runAsUser }}
  runAsUser: {{ int . }}
  {{- end }}
  {{- with $values.runAsGroup }}
  runAsGroup: {{ int . }}
  fsGroup: {{ int . }}
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- range $key, $value := pick (last .) "nodeSelector" "tolerations" "priorityClassName" "affinity" }}
{{- if $value }}
{{ dict $key $value | toYaml }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings of a pod that runs an agent. Takes the same as konsul.pod. */}}
{{- define "konsul.agentPod" -}}
{{- $root := first . -}}
serviceAccountName: {{ include "konsul.name" $root }}-agent
automountServiceAccountToken: {{ eq $root.Values.join.provider "kubernetes" }}
# An agent takes at most 50 s to leave and to stop.
terminationGracePeriodSeconds: 60
{{ include "konsul.pod" . }}
{{- end }}

{{/* The settings that all containers share. Takes the same as konsul.pod. */}}
{{- define "konsul.container" -}}
{{- $root := first . -}}
image: {{ $root.Values.image.repository }}:{{ $root.Values.image.tag | default $root.Chart.AppVersion }}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
resources:
  {{- toYaml (last .).resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "konsul.datacenterVariable" -}}
- name: DATACENTER
  valueFrom: { configMapKeyRef: { name: {{ include "konsul.name" . }}, key: datacenter } }
{{- end }}

{{- define "konsul.agentVariables" -}}
{{ include "konsul.datacenterVariable" . }}
- name: POD_IP
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
{{- end }}

{{- define "konsul.agentMounts" -}}
- { name: data, mountPath: /consul/data }
- { name: config, mountPath: /consul/config, readOnly: true }
- { name: security, mountPath: /consul/security, readOnly: true }
{{- end }}

{{/* The files of a role in the ConfigMap. Takes the root context, the role, and its values. */}}
{{- define "konsul.configFiles" -}}
{{- $role := index . 1 -}}
name: {{ include "konsul.name" (first .) }}
items:
  - { key: {{ $role }}.hcl, path: {{ $role }}.hcl }
  {{- if eq $role "server" }}
  - { key: areas.hcl, path: areas.hcl }
  {{- end }}
  {{- if (last .).extraConfig }}
  - { key: {{ $role }}_extra.hcl, path: {{ $role }}_extra.hcl }
  {{- end }}
{{- end }}

{{/* Takes the root context and the role. */}}
{{- define "konsul.securityVolume" -}}
- name: security
  # The mode is 0440.
  secret: { secretName: {{ include "konsul.name" (first .) }}-{{ last . }}-security, defaultMode: 288 }
{{- end }}

{{/* Spreads the pods of a part over zones and machines. Takes the root context, the part's name, its values, and the rule for zones. */}}
{{- define "konsul.spread" -}}
{{- $app := print (include "konsul.name" (first .)) "-" (index . 1) -}}
topologySpreadConstraints:
  - topologyKey: topology.kubernetes.io/zone
    maxSkew: 1
    whenUnsatisfiable: {{ last . }}
    labelSelector: { matchLabels: { app: {{ $app }} } }
{{- if not (index . 2).affinity }}
# Use different machines as far as there are any, so that small clusters work, too.
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: { matchLabels: { app: {{ $app }} } }
{{- end }}
{{- end }}

{{/* Further items of a list, on lines of their own. Takes the items and their indentation. */}}
{{- define "konsul.more" -}}
{{- with first . }}{{ toYaml . | nindent (last $) }}{{ end }}
{{- end }}

{{/* The flags with which a command calls the servers over HTTPS. It needs the variable DATACENTER. */}}
{{- define "konsul.serverFlags" -}}
{{- if (.Values.externalServers).enabled -}}
- -http-addr=https://{{ (.Values.externalServers).httpsAddress }}
{{- else -}}
- -http-addr=https://{{ include "konsul.name" . }}-api:8501
{{- end }}
- -tls-server-name=server.$(DATACENTER).{{ .Values.domain }}
{{- end }}

{{/* Binds a role to a service account. Takes the root context, the role's suffix, the account's suffix if it differs, and the role's namespace or "". */}}
{{- define "konsul.binding" -}}
{{- $root := first . -}}
{{- $kind := ternary "ClusterRole" "Role" (empty (last .)) -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  {{- include "konsul.roleMetadata" . | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ include "konsul.roleName" . }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "konsul.name" $root }}{{ initial . | last }}, namespace: {{ toYaml $root.Release.Namespace }} }
{{- end }}

{{/* A role outside the release's namespace has that namespace in its name, so that two releases do not collide. */}}
{{- define "konsul.roleName" -}}
{{- $release := (first .).Release -}}
{{ include "konsul.name" (first .) }}{{ index . 1 }}{{ if ne (last .) $release.Namespace }}-{{ $release.Namespace }}{{ end }}
{{- end }}

{{- define "konsul.roleMetadata" -}}
name: {{ include "konsul.roleName" . }}
{{- with last . }}
namespace: {{ toYaml . }}
{{- end }}
labels:
  {{- include "konsul.labels" (first .) | nindent 2 }}
{{- end }}
