{{- if and .Values.ui.enabled (not (.Values.externalServers).enabled) -}}
{{- $service := .Values.ui.service -}}
# The web interface, and with it the HTTP API. Both need a token.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "-ui") | nindent 2 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  selector: { app: {{ include "konsul.name" . }}-server }
  ports:
    - { name: https, port: {{ $service.port }}, targetPort: https, appProtocol: https }
{{- $ingress := .Values.ui.ingress }}
{{- if $ingress.host }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "konsul.metadata" (list . "-ui") | nindent 2 }}
  {{- with $ingress.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $ingress.host }}]
      {{- with $ingress.tlsSecret }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: { service: { name: {{ include "konsul.name" . }}-ui, port: { name: https } } }
{{- end }}
{{- end }}
