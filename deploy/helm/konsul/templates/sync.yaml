{{- if .Values.sync.enabled -}}
{{- $name := print (include "konsul.name" .) "-sync" -}}
{{- $sync := .Values.sync -}}
{{- range $sync.namespaces }}
{{- if has . ($sync.excludedNamespaces | default list) }}
{{- fail (printf "%q is in sync.namespaces and in sync.excludedNamespaces; remove it from one" .) }}
{{- end }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "konsul.metadata" (list . "-sync") | nindent 2 }}
{{- range $sync.namespaces | default (list "") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ ternary "ClusterRole" "Role" (empty .) }}
metadata:
  {{- include "konsul.roleMetadata" (list $ "-sync" .) | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [services], verbs: [list, watch] }
  - { apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch] }
---
{{ include "konsul.binding" (list $ "-sync" .) }}
{{- end }}
{{- /* Node ports that were taken over need the Nodes after takeOver is off again. */}}
{{- if or (not $sync.namespaces) $sync.takeOver (has $sync.nodePorts (list "external" "internal")) }}
---
# The sync reads the Nodes only for the addresses of node ports.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "konsul.roleMetadata" (list . "-sync-nodes" "") | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [list, watch] }
---
{{ include "konsul.binding" (list . "-sync-nodes" "-sync" "") }}
{{- end }}
---
# Registers the endpoints of Services in the catalog.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "konsul.metadata" (list . "-sync") | nindent 2 }}
spec:
  replicas: 1
  # Two syncs with different settings would undo each other's writes.
  strategy: { type: Recreate }
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      {{- include "konsul.podMetadata" (list . "sync" $sync "") | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}
      {{- include "konsul.pod" (list . $sync) | nindent 6 }}
      containers:
        - name: sync
          {{- include "konsul.container" (list . $sync) | nindent 10 }}
          args:
            - sync
            - kubernetes
            - {{ print "-name=" $sync.name | quote }}
            {{- if $sync.all }}
            - -all
            {{- end }}
            {{- if $sync.takeOver }}
            - -take-over
            {{- end }}
            {{- range $flag, $value := dict "node" $sync.node "node-ports" $sync.nodePorts "load-balancers" $sync.loadBalancers }}
            {{- if $value }}
            - -{{ $flag }}={{ $value }}
            {{- end }}
            {{- end }}
            {{- range $sync.namespaces }}
            - -k8s-namespace={{ . }}
            {{- end }}
            {{- range $sync.excludedNamespaces }}
            - -exclude-k8s-namespace={{ . }}
            {{- end }}
            {{- include "konsul.serverFlags" . | nindent 12 }}
            - -ca-file=/consul/access/ca.pem
            - -token-file=/consul/access/token
          env:
            {{- include "konsul.datacenterVariable" . | nindent 12 }}
          volumeMounts:
            - { name: access, mountPath: /consul/access, readOnly: true }
            {{- include "konsul.more" (list $sync.extraVolumeMounts 12) }}
      volumes:
        - name: access
          projected:
            # The mode is 0440.
            defaultMode: 288
            sources:
              - secret: { name: {{ include "konsul.name" . }}-ca }
              - secret: { name: {{ include "konsul.name" . }}-sync-token }
        {{- include "konsul.more" (list $sync.extraVolumes 8) }}
{{- end }}
