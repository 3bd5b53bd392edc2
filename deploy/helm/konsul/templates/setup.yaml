{{- $name := include "konsul.name" . -}}
{{- $parts := list -}}
{{- range $part, $isOn := dict "dns" (include "konsul.dnsRole" .) "gateway" .Values.gateways.enabled "metrics" .Values.metrics.serviceMonitor "sync" .Values.sync.enabled }}
{{- if $isOn }}{{ $parts = append $parts $part }}{{ end }}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "konsul.metadata" (list . "-setup") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "konsul.metadata" (list . "-setup") | nindent 2 }}
rules:
  # Kubernetes cannot limit `create` to names.
  - { apiGroups: [""], resources: [secrets], verbs: [create] }
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
    resourceNames: [{{ $name }}-logins]
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, update]
    resourceNames:
      - {{ $name }}-server-security
      - {{ $name }}-client-security
      - {{ $name }}-ca
      - {{ $name }}-first-token
      {{- range $parts }}
      - {{ $name }}-{{ . }}-token
      {{- end }}
  {{- if not (.Values.externalServers).enabled }}
  # The job makes no new CA beside volumes that servers have used.
  - { apiGroups: [""], resources: [persistentvolumeclaims], verbs: [list] }
  - { apiGroups: [""], resources: [pods], verbs: [get] }
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ $name }}-server] }
  {{- end }}
---
{{ include "konsul.binding" (list . "-setup" .Release.Namespace) }}
---
# Creates the Secrets that are missing. They belong to no release, so they outlast upgrades and
# uninstalls. The other pods wait for them.
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* A job cannot be changed, so each revision has its own. As a hook of Helm, it would wait for the pods that wait for it. */}}
  {{- include "konsul.metadata" (list . (print "-setup-" .Release.Revision)) | nindent 2 }}
  annotations:
    # Argo CD would start a deleted job again and again.
    argocd.argoproj.io/hook: Sync
spec:
  ttlSecondsAfterFinished: 900
  template:
    metadata:
      {{- include "konsul.podMetadata" (list . "setup" .Values.setup "") | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}-setup
      restartPolicy: OnFailure
      {{- include "konsul.pod" (list . .Values.setup) | nindent 6 }}
      containers:
        - name: setup
          {{- include "konsul.container" (list . .Values.setup) | nindent 10 }}
          args:
            - secure
            - kubernetes
            - -name={{ $name }}
            - -domain={{ .Values.domain }}
            {{- include "konsul.serverFlags" . | nindent 12 }}
            {{- range $parts }}
            - -token-for={{ . }}
            {{- end }}
            {{- if and .Values.sync.enabled .Values.sync.node }}
            - -sync-node={{ .Values.sync.node }}
            {{- end }}
            {{- if (.Values.externalServers).enabled }}
            - -external-servers
            {{- end }}
            {{- if .Values.logins.enabled }}
            - -logins-at={{ ternary "https://kubernetes.default.svc" (.Values.externalServers).kubernetesAddress (not (.Values.externalServers).enabled) }}
            {{- end }}
          env:
            {{- include "konsul.datacenterVariable" . | nindent 12 }}
          {{- with .Values.setup.extraVolumeMounts }}
          volumeMounts:
            {{- toYaml . | nindent 12 }}
          {{- end }}
      {{- with .Values.setup.extraVolumes }}
      volumes:
        {{- toYaml . | nindent 8 }}
      {{- end }}
