{{- if .Values.clients.enabled -}}
{{- $name := print (include "konsul.name" .) "-client" -}}
{{- $clients := .Values.clients -}}
# Pods reach the client agent of their own machine by this name.
apiVersion: v1
kind: Service
metadata:
  {{- include "konsul.metadata" (list . "") | nindent 2 }}
    app.kubernetes.io/component: client
spec:
  # A service must be deregistered at the agent where it was registered.
  internalTrafficPolicy: Local
  selector: { app: {{ $name }} }
  ports:
    - { name: http, port: 8500 }
    - { name: https, port: 8501 }
    - { name: dns-tcp, port: 53, targetPort: 8600 }
    - { name: dns-udp, port: 53, targetPort: 8600, protocol: UDP }
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "konsul.metadata" (list . "-client") | nindent 2 }}
spec:
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      {{- include "konsul.podMetadata" (list . "client" $clients (print (include "konsul.clientConfig" .) $clients.extraConfig)) | nindent 6 }}
    spec:
      {{- include "konsul.agentPod" (list . $clients) | nindent 6 }}
      containers:
        - name: client
          {{- include "konsul.container" (list . $clients) | nindent 10 }}
          args:
            - agent
            - -datacenter=$(DATACENTER)
            - -advertise=$(POD_IP)
            - -node=$(NODE_NAME)
            - -client=0.0.0.0
          env:
            {{- include "konsul.agentVariables" . | nindent 12 }}
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          ports:
            - { name: http, containerPort: 8500 }
            - { name: https, containerPort: 8501 }
          # Ask the agent alone: it must stay reachable for stale reads while there is no leader.
          readinessProbe:
            httpGet: { path: /v1/agent/version, port: http }
            periodSeconds: 3
          volumeMounts:
            {{- include "konsul.agentMounts" . | nindent 12 }}
            {{- include "konsul.more" (list $clients.extraVolumeMounts 12) }}
      volumes:
        - { name: data, emptyDir: {} }
        - name: config
          projected:
            # The mode is 0440.
            defaultMode: 288
            sources:
              - configMap:
                  {{- include "konsul.configFiles" (list . "client" $clients) | nindent 18 }}
              # The file dns.hcl with the token for DNS, which finds no name without one.
              - secret: { name: {{ include "konsul.name" . }}-dns-token }
        {{- include "konsul.securityVolume" (list . "client") | nindent 8 }}
        {{- include "konsul.more" (list $clients.extraVolumes 8) }}
{{- end }}
