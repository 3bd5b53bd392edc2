{{- if .Values.logins.enabled -}}
# The account with which the servers ask Kubernetes to which service account a token belongs.
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "konsul.metadata" (list . "-logins") | nindent 2 }}
---
# Kubernetes fills in a token that does not expire. The auth method stores it.
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  {{- include "konsul.metadata" (list . "-logins") | nindent 2 }}
  annotations:
    kubernetes.io/service-account.name: {{ include "konsul.name" . }}-logins
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "konsul.roleMetadata" (list . "-logins" "") | nindent 2 }}
rules:
  - { apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create] }
  - { apiGroups: [""], resources: [serviceaccounts], verbs: [get] }
---
{{ include "konsul.binding" (list . "-logins" "") }}
{{- end }}
