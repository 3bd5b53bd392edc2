# The job queue as three pods. Set `image` and WEBHOOK, and make the Secret first:
#   kubectl create secret generic jobs --from-literal=secret="$(openssl rand -hex 32)"
#   kubectl apply -f kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: jobs-peers
spec:
  # Members find each other by this name. No pod is ready before it has found the others.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: jobs }
  ports:
    - { name: cluster, port: 7950 }
---
apiVersion: v1
kind: Service
metadata:
  name: jobs
spec:
  selector: { app: jobs }
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: jobs
spec:
  # This limits drains. A rollout ignores it.
  maxUnavailable: 1
  selector:
    matchLabels: { app: jobs }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: jobs
spec:
  serviceName: jobs-peers
  replicas: 3
  # The first pod cannot become ready alone. An update replaces one pod at a time, but goes on while
  # a pod with a lower number is not ready. So ask each pod first: node can-stop.js
  podManagementPolicy: Parallel
  # A new pod must stay ready this long before the next one stops. It gets traffic at once.
  minReadySeconds: 10
  selector:
    matchLabels: { app: jobs }
  template:
    metadata:
      labels: { app: jobs }
    spec:
      # `preStop` and a running job may take 30 s each, and the rest of `close` follows them.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      affinity:
        # Each pod has an address of its own, so the cluster cannot see that two share a node.
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app: jobs }
      topologySpreadConstraints:
        # If your nodes have this label, choose DoNotSchedule, since a volume keeps its pod in a
        # crowded zone for good. That schedules no pod on a node without the label.
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app: jobs }
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: jobs
          image: registry.example.com/jobs:1
          ports:
            - { name: http, containerPort: 8080 }
            - { name: cluster, containerPort: 7950 }
          env:
            - { name: PEERS, value: jobs-peers }
            - { name: WEBHOOK, value: "http://webhook" }
            - name: HOST
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            # Kubernetes copies this label from the node since 1.35. Before, ZONE is empty.
            - name: ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
            - name: CLUSTER_SECRET
              valueFrom:
                secretKeyRef: { name: jobs, key: secret }
            - name: OLD_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: { name: jobs, key: old-secret, optional: true }
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            # The Service needs a moment to stop sending requests here. Then wait for a member that
            # is restarting. The pod stops after this hook, also if it fails.
            preStop:
              exec: { command: [sh, -c, "sleep 5; node can-stop.js 25"] }
          resources:
            requests: { cpu: 100m, memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
