# The number of peers. Use an odd number: 3 peers tolerate the loss of one peer, and 5 tolerate the loss of two.
# An upgrade that lowers this value fails until you have removed the members, as described in docs/guides/kubernetes.md.
replicas: 3

# Additional peers that have all data but do not vote. A spare replaces a voter that has been down for the given time.
# See "Add spares" in docs/guides/kubernetes.md.
spares: {count: 0, after: 10m}

image:
  # The repository to which you pushed the image that scripts/dev/image.sh builds.
  repository: cairn
  # Defaults to the appVersion of the chart.
  tag: ""
  pullSecrets: []

# Environment variables that configure the peers. For example, the flag --quota-backend-bytes corresponds to the variable
# CAIRN_QUOTA_BACKEND_BYTES. If authentication is enabled, backups and new peers log in with the credentials in CAIRN_USER,
# which you should take from a Secret:
#   - name: CAIRN_USER
#     valueFrom: {secretKeyRef: {name: cairn-root, key: login}}    # root:PASSWORD
env: []

stateMachine:
  # The name of a ConfigMap that contains the state machine under the key machine.jar. See docs/guides/state-machines.md.
  # To change the code, update the ConfigMap, wait until all pods have the new jar, and run 'cairn machine reload'.
  configMap: ""

storage:
  # The size of each peer's volume. Allow 128 MiB for the Raft log, plus space for the store and its snapshots.
  size: 20Gi
  # The storage class. If empty, the default class of the Kubernetes cluster is used. Prefer fast local disks, because every
  # write waits for a disk sync.
  className: ""
  # The prefix of the names of the persistent volume claims, which are PREFIX-RELEASE-0, PREFIX-RELEASE-1 and so on.
  # Uninstalling the release does not delete the claims. An upgrade cannot change the prefix.
  claimPrefix: data

# The source of the initial data for a new release. By default, the cluster starts empty. Only 'helm install' loads the data.
# Keep these values set afterwards, because they also prevent pods without data from bootstrapping an empty cluster.
# See "Restoring, importing and recovering" in docs/guides/kubernetes.md.
bootstrap:
  # One of the following:
  #   restore  restores a backup
  #   import   imports an etcd snapshot
  #   recover  rebuilds a cluster that has lost its majority from the surviving peers
  method: ""
  # The location of the data, as CLAIM/PATH. The method restore also accepts s3://BUCKET/PREFIX, and then uses the credentials
  # in backup.secret. The method recover accepts several locations, separated by spaces.
  from: ""
  # The point in time for the method restore: a revision, or a time such as 2026-12-24T14:05:00Z. If empty, the latest state
  # is restored.
  at: ""
  # Whether the method restore may run the state machine code that is stored in the backup. This is required if the code
  # changed during the period that is replayed. Enable it only if you trust everyone who can write to the backup.
  runCode: false

# A peer sizes its heap, buffers and caches according to the memory limit, which must be at least 256Mi. The peer may use
# all of that memory, so set the memory request equal to the limit.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# Controls how peers are spread across nodes. Peers that share a node fail together.
#   preferred  schedules the peers on different nodes if there are enough nodes
#   required   leaves a peer pending until a separate node is available
antiAffinity: preferred

# The same choice for zones. With "required", a pod stays pending rather than unbalance the zones, and every node needs the
# label topology.kubernetes.io/zone.
zoneSpread: preferred

# The nodes that all pods of this release may run on, as in a pod's spec.
nodeSelector: {}
tolerations: []

# The priority class of the peers.
priorityClassName: ""

networkPolicy:
  # If true, only the peers can reach the peer port, and only the pods of this release and the clients below can reach the
  # client port. This has no effect unless the network plugin of the Kubernetes cluster enforces NetworkPolicies.
  enabled: true
  # The applications that may connect, in the form of a NetworkPolicy's "from" list:
  #   - podSelector: {matchLabels: {app: orders}}
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: billing}}
  clients: []

tls:
  # The name of a Secret that contains tls.crt, tls.key and ca.crt. If set, client and peer connections require TLS.
  # The certificate must be valid for *.RELEASE-peers.NAMESPACE.svc, RELEASE-peers.NAMESPACE.svc, RELEASE.NAMESPACE.svc
  # and 127.0.0.1.
  secret: ""
  # As an alternative to tls.secret, a cert-manager issuer that issues and renews the certificate, for example
  # {name: my-issuer, kind: ClusterIssuer}. The issuer must sign with a CA. A self-signed issuer does not work.
  issuer: {}
  # If true, clients must present a certificate issued by the CA in ca.crt. If false, TLS only encrypts the traffic and
  # authenticates the peers. Every pod that can reach the peers can then read and change all data until you enable authentication.
  requireClientCertificate: false

backup:
  # If true, 'cairn backup schedule' runs in a separate pod.
  enabled: false
  # The backup location: either s3://BUCKET/PREFIX, or the default directory, which is on the volume of the backup pod.
  target: /var/lib/cairn/backups
  every: 6h
  # If true, the schedule also archives the Raft log. This enables point-in-time recovery, and limits data loss to 5 seconds
  # of writes if every peer is lost.
  continuous: false
  keep: {hourly: 24, daily: 7, weekly: 4}
  # The name of a Secret with the S3 settings. Its keys become environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY,
  # and AWS_REGION or AWS_ENDPOINT_URL. The keys are also mounted as files in /s3. If the object store uses a private CA,
  # add the CA certificate to the Secret as ca.crt, and add the key AWS_CA_BUNDLE with the value /s3/ca.crt.
  secret: ""
  # An existing service account for the backup pod and the bootstrap job. Bind the cloud role for the bucket to it, instead
  # of putting keys into the Secret. The peers do not use it. If empty, the default account of the namespace is used.
  serviceAccountName: ""
  # The volume of the backup pod. For an S3 target, it needs space for two backups, because backups are verified locally
  # before the upload. For a directory target, it needs space for all retained backups.
  storage: {size: 20Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 2Gi}

metrics:
  # If true, the chart creates a ServiceMonitor for the Prometheus Operator.
  serviceMonitor: false
