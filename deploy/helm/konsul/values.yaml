# Encryption, TLS between agents and access control are always on.

# For the `condition` of a parent chart.
enabled: true
# The start of all names, in place of the release's name. It cannot change after the first install.
fullnameOverride: ""

# The name of this datacenter. It cannot change after the first install.
datacenter: dc1
# The DNS domain of Konsul's names. It cannot change either, because certificates contain it.
domain: consul
# The DNS domain of Kubernetes' names.
clusterDomain: cluster.local

image:
  repository: konsul
  # Empty: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The user and group of all pods. Set them to false where the platform assigns them, as OpenShift does.
# null has the same effect, but Helm can drop a null in the values.yaml of a parent chart.
runAsUser: 100
runAsGroup: 1000

join:
  # How agents find the servers: `dns` by the headless Service, `kubernetes` by listing their pods.
  provider: dns
  # Further RBAC subjects that may list the pods, for agents outside Kubernetes.
  subjects: []

servers:
  replicas: 3
  # Kubernetes allows no change of these two after the first install.
  storage: 10Gi
  storageClass: ""
  # `DoNotSchedule` keeps a server pending rather than unbalance the zones.
  whenZonesAreUneven: ScheduleAnyway
  # One server votes in each zone, and the others stand by. Needs pods with the label
  # topology.kubernetes.io/zone, which Kubernetes adds with its feature PodTopologyLabelsAdmission.
  redundancyZones: false
  # Also serve HTTP without TLS to other pods, on port 8500.
  plainHttp: false
  # A Secret of the type kubernetes.io/tls with a certificate of your own for HTTPS, such as one for
  # RELEASE-api.NAMESPACE.svc. Clients that ask for server.DATACENTER.DOMAIN still get Konsul's.
  tlsSecret: ""
  # Further settings in HCL. They override those of the chart.
  extraConfig: ""
  # The smallest server that was measured to work has 200m of CPU, or a volume that syncs in 300 ms.
  # Raft adapts its timeouts to it. A lower CPU limit pauses the leader, and with it all requests.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  # Replaces the rule that spreads the pods over machines.
  affinity: {}
  # Volumes and their mounts, in the form of a pod. All parts have these values.
  extraVolumes: []
  extraVolumeMounts: []

# Servers that run elsewhere. The chart then installs none, and no web interface.
externalServers:
  enabled: false
  # Their addresses, as for the setting retry_join.
  join: []
  # HOST:PORT of their HTTPS API, for the setup and the sync.
  httpsAddress: ""
  # For logins: the URL at which they reach the API server of Kubernetes.
  kubernetesAddress: ""

# Services without a local agent, which register at the Service RELEASE-api.
agentless:
  # The networks of the pods, or of a load balancer before the servers, such as [10.244.0.0/16].
  callers: []
  # The networks to which the servers may send HTTP, TCP and gRPC checks.
  checkTargets: []
  # The networks of proxies that add their own address to X-Forwarded-For.
  trustedProxies: []
  # Let /v1/agent/services and /v1/agent/checks show the instances of all callers without a filter.
  listAll: false

# A client agent on each machine. These agents also answer DNS; without them, the servers do.
clients:
  enabled: true
  # A fixed address for the DNS Service, so that the configuration of CoreDNS outlasts an uninstall.
  # It also applies without client agents.
  dnsClusterIP: ""
  # Further settings in HCL. They also apply to the agents of the gateways.
  extraConfig: ""
  resources:
    requests: { cpu: 50m, memory: 128Mi }
  nodeSelector: {}
  # Pods reach only the agent of their own machine, so machines with taints need one, too.
  tolerations: [{ operator: Exists }]
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# The network areas with other datacenters, each with the keys of an `area` block. A change restarts no pod.
#   At a hub:   [{ peerDatacenter: [east, west], relayTo: ["*"] }]
#   At a spoke: [{ peerDatacenter: hub, retryJoin: ["hub.example.com:8443"] }]
# The other keys are `tenant` and `tokenInOverviews`. Removing an entry deletes no area.
areas: []

# The single port by which other datacenters enter this one.
gateways:
  enabled: false
  # HOST:PORT at which other datacenters reach the Service of the gateways.
  wanAddress: ""
  replicas: 3
  service:
    type: LoadBalancer
    port: 8443
    annotations: {}
  resources:
    requests: { cpu: 100m, memory: 128Mi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

ui:
  enabled: true
  service:
    type: ClusterIP
    port: 443
    annotations: {}
  # The controller must speak HTTPS to the servers. Most need an annotation for that.
  ingress:
    host: ""
    className: ""
    tlsSecret: ""
    annotations: {}

# Registers the endpoints of Kubernetes Services in the catalog.
sync:
  enabled: false
  # Also register Services without the annotation consul.hashicorp.com/service-sync.
  all: false
  name: "{name}-{namespace}"
  # Empty: all namespaces. Otherwise the sync gets permissions only in these.
  namespaces: []
  excludedNamespaces: [kube-system, kube-public]
  # The node of the catalog that holds the instances. Each cluster needs its own. Empty: k8s-sync.
  node: ""
  # Replace the instances of Consul's sync, and follow their Services from then on.
  takeOver: false
  # The addresses of a NodePort: `pods`, or the `external` or `internal` ones of their Nodes.
  # Empty: those of the pods, or those that were taken over.
  nodePorts: ""
  # The addresses of a LoadBalancer: `pods` or `balancer`. Empty: as above.
  loadBalancers: ""
  resources:
    requests: { cpu: 50m, memory: 256Mi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []

# Creates the auth method `kubernetes`, with which pods exchange their service account for a token.
logins:
  enabled: false

metrics:
  # Needs the Prometheus Operator.
  serviceMonitor: false
  # Labels by which your Prometheus selects its monitors.
  labels: {}
  interval: 30s
  # Also publish and scrape the metrics under Consul's names.
  consulNames: false

# The job that makes the Secrets and tokens.
setup:
  resources:
    requests: { cpu: 50m, memory: 128Mi }
  nodeSelector: {}
  tolerations: []
  priorityClassName: ""
  podAnnotations: {}
  podLabels: {}
  affinity: {}
  extraVolumes: []
  extraVolumeMounts: []
