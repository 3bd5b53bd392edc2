{{- if not (.Values.externalServers).enabled -}}
{{- $name := print (include "konsul.name" .) "-server" -}}
{{- $servers := .Values.servers -}}
# Agents find the servers by this name.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "-server") | nindent 2 }}
    app.kubernetes.io/component: server
spec:
  clusterIP: None
  # Servers become ready only after they have found each other by this name.
  publishNotReadyAddresses: true
  selector: { app: {{ $name }} }
  ports:
    - { name: rpc, port: 8300 }
    - { name: lan-tcp, port: 8301 }
    - { name: lan-udp, port: 8301, protocol: UDP }
    {{- if $servers.plainHttp }}
    - { name: http, port: 8500 }
    {{- end }}
    - { name: https, port: 8501 }
---
# The HTTP API of the servers that are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "-api") | nindent 2 }}
spec:
  selector: { app: {{ $name }} }
  ports:
    {{- if $servers.plainHttp }}
    - { name: http, port: 8500 }
    {{- end }}
    - { name: https, port: 8501 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "konsul.metadata" (list . "-server") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ $name }} } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "konsul.metadata" (list . "-server") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  # The same number as bootstrap_expect in the ConfigMap.
  replicas: {{ $servers.replicas }}
  # Start all servers at once: none is ready without the others.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Retain, whenScaled: Retain }
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      {{- include "konsul.podMetadata" (list . "server" $servers (print (include "konsul.serverConfig" .) $servers.extraConfig)) | nindent 6 }}
    spec:
      {{- include "konsul.agentPod" (list . $servers) | nindent 6 }}
      {{- include "konsul.spread" (list . "server" $servers $servers.whenZonesAreUneven) | nindent 6 }}
      containers:
        - name: server
          {{- include "konsul.container" (list . $servers) | nindent 10 }}
          args:
            - agent
            - -datacenter=$(DATACENTER)
            - -advertise=$(POD_IP)
            {{- if $servers.redundancyZones }}
            - -node-meta=zone:$(ZONE)
            {{- end }}
            {{- if .Values.gateways.enabled }}
            # Other datacenters cannot reach a pod. They call this server through the gateways.
            - -hcl=wan_gateway = "$(WAN_ADDRESS)"
            {{- end }}
          env:
            {{- include "konsul.agentVariables" . | nindent 12 }}
            {{- if $servers.redundancyZones }}
            - name: ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            {{- end }}
            {{- if .Values.gateways.enabled }}
            - name: WAN_ADDRESS
              valueFrom: { configMapKeyRef: { name: {{ include "konsul.name" . }}, key: wan-address } }
            {{- end }}
          ports:
            - { name: rpc, containerPort: 8300 }
            - { name: http, containerPort: 8500 }
            - { name: https, containerPort: 8501 }
          # A server is ready once it votes or stands by, and has caught up. Only then do the disruption
          # budget and a rolling update let the next one go. The route needs no token.
          readinessProbe:
            {{- if $servers.plainHttp }}
            httpGet: { path: /v1/status/ready, port: http }
            {{- else }}
            httpGet: { path: /v1/status/ready, port: https, scheme: HTTPS }
            {{- end }}
            periodSeconds: 3
            timeoutSeconds: 3
          volumeMounts:
            {{- include "konsul.agentMounts" . | nindent 12 }}
            {{- if $servers.tlsSecret }}
            - { name: https-certificate, mountPath: /consul/https, readOnly: true }
            {{- end }}
            {{- include "konsul.more" (list $servers.extraVolumeMounts 12) }}
      volumes:
        - name: config
          {{- if .Values.clients.enabled }}
          configMap:
            {{- include "konsul.configFiles" (list . "server" $servers) | nindent 12 }}
          {{- else }}
          projected:
            # The mode is 0440.
            defaultMode: 288
            sources:
              - configMap:
                  {{- include "konsul.configFiles" (list . "server" $servers) | nindent 18 }}
              # The file dns.hcl with the token for DNS. The setup needs running servers to create
              # it, so they start without it, and load it when Kubernetes adds the file.
              - secret: { name: {{ include "konsul.name" . }}-dns-token, optional: true }
          {{- end }}
        {{- include "konsul.securityVolume" (list . "server") | nindent 8 }}
        {{- with $servers.tlsSecret }}
        - name: https-certificate
          # The mode is 0440.
          secret: { secretName: {{ quote . }}, defaultMode: 288 }
        {{- end }}
        {{- include "konsul.more" (list $servers.extraVolumes 8) }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $servers.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources: { requests: { storage: {{ $servers.storage }} } }
{{- end }}
