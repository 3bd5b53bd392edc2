{{- if or (eq .Values.join.provider "kubernetes") .Values.join.subjects -}}
# Lets agents find the servers with `retry_join = ["provider=k8s ..."]`.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "konsul.metadata" (list . "-agent") | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [pods], verbs: [list] }
---
{{ include "konsul.binding" (list . "-agent" .Release.Namespace) }}
  {{- with .Values.join.subjects }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
