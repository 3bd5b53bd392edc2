{{- if .Values.gateways.enabled -}}
{{- $name := print (include "konsul.name" .) "-mesh-gateway" -}}
{{- $gateways := .Values.gateways -}}
# The single port by which other datacenters enter this one. A load balancer must not terminate its TLS.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "-mesh-gateway") | nindent 2 }}
  {{- with $gateways.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $gateways.service.type }}
  selector: { app: {{ $name }} }
  ports:
    - name: wan
      port: {{ $gateways.service.port }}
      targetPort: wan
      {{- if eq $gateways.service.type "NodePort" }}
      nodePort: {{ splitList ":" $gateways.wanAddress | last }}
      {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "konsul.metadata" (list . "-mesh-gateway") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ $name }} } }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "konsul.metadata" (list . "-mesh-gateway") | nindent 2 }}
spec:
  replicas: {{ $gateways.replicas }}
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      {{- include "konsul.podMetadata" (list . "mesh-gateway" $gateways (print (include "konsul.clientConfig" .) .Values.clients.extraConfig)) | nindent 6 }}
    spec:
      {{- include "konsul.agentPod" (list . $gateways) | nindent 6 }}
      {{- include "konsul.spread" (list . "mesh-gateway" $gateways "ScheduleAnyway") | nindent 6 }}
      # A gateway registers at a client agent on 127.0.0.1. As a sidecar, that agent starts before
      # the gateway and stops after it.
      initContainers:
        - name: client
          {{- include "konsul.container" (list . .Values.clients) | nindent 10 }}
          restartPolicy: Always
          args: [agent, "-datacenter=$(DATACENTER)", "-advertise=$(POD_IP)"]
          env:
            {{- include "konsul.agentVariables" . | nindent 12 }}
          # This command needs no token, and succeeds once the agent reaches a leader.
          startupProbe:
            exec: { command: [/usr/bin/konsul, catalog, nodes] }
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 150
          volumeMounts:
            {{- include "konsul.agentMounts" . | nindent 12 }}
            {{- include "konsul.more" (list .Values.clients.extraVolumeMounts 12) }}
      containers:
        - name: gateway
          {{- include "konsul.container" (list . $gateways) | nindent 10 }}
          args:
            - gateway
            {{- if .Values.metrics.serviceMonitor }}
            - -metrics=[$(POD_IP)]:9102
            {{- end }}
          env:
            {{- include "konsul.agentVariables" . | nindent 12 }}
            - name: WAN_ADDRESS
              valueFrom: { configMapKeyRef: { name: {{ include "konsul.name" . }}, key: wan-address } }
            - name: KONSUL_HTTP_TOKEN
              valueFrom: { secretKeyRef: { name: {{ include "konsul.name" . }}-gateway-token, key: token } }
          ports:
            - { name: wan, containerPort: 8443 }
            {{- if .Values.metrics.serviceMonitor }}
            - { name: metrics, containerPort: 9102 }
            {{- end }}
          readinessProbe:
            tcpSocket: { port: wan }
            periodSeconds: 3
          {{- with $gateways.extraVolumeMounts }}
          volumeMounts:
            {{- toYaml . | nindent 12 }}
          {{- end }}
      volumes:
        - { name: data, emptyDir: {} }
        - name: config
          configMap:
            {{- include "konsul.configFiles" (list . "client" .Values.clients) | nindent 12 }}
        {{- include "konsul.securityVolume" (list . "client") | nindent 8 }}
        {{- /* The agent has the settings of the clients, which may name files in their volumes. */}}
        {{- include "konsul.more" (list .Values.clients.extraVolumes 8) }}
        {{- include "konsul.more" (list $gateways.extraVolumes 8) }}
{{- end }}
