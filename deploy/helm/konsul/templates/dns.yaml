{{- with include "konsul.dnsRole" . -}}
# DNS from any {{ . }} agent, so that the cluster's DNS server does not depend on one of them.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list $ "-dns") | nindent 2 }}
spec:
  {{- with $.Values.clients.dnsClusterIP }}
  clusterIP: {{ quote . }}
  {{- end }}
  selector: { app: {{ include "konsul.name" $ }}-{{ . }} }
  ports:
    - { name: dns-tcp, port: 53, targetPort: 8600 }
    - { name: dns-udp, port: 53, targetPort: 8600, protocol: UDP }
{{- end }}
