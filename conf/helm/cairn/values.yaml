# Peers. An odd number: 3 survive the loss of one, 5 of two. See docs/guides/kubernetes.md before you make it smaller.
replicas: 3

image:
  # Where you pushed the image that scripts/dev/image.sh builds.
  repository: cairn
  # By default the version of the chart's application.
  tag: ""
  pullSecrets: []

# Settings of the peers, as variables: --quota-backend-bytes is CAIRN_QUOTA_BACKEND_BYTES. If authentication is enabled, new peers add
# themselves as CAIRN_USER, which is best taken from a secret:
#   - name: CAIRN_USER
#     valueFrom: {secretKeyRef: {name: cairn-root, key: login}}    # root:PASSWORD
env: []

stateMachine:
  # A config map with the key machine.jar; see docs/guides/state-machines.md. After the pods have got a new jar, run cairn machine reload.
  configMap: ""

storage:
  # The log takes 128 MiB, and the store is copied by snapshots.
  size: 20Gi
  # By default the class of the cluster. Choose fast local disks if you can: every write waits for a sync.
  className: ""
  # The claims are called PREFIX-RELEASE-0 and so on, and outlive the release. It cannot be changed by an upgrade.
  claimPrefix: data

# Where the data of a new release comes from; by default it starts empty. Only helm install acts on this. Keep it set afterwards:
# it also stops pods without data from bootstrapping an empty cluster. See "Restoring, importing and recovering" in docs/guides/kubernetes.md.
bootstrap:
  # restore (a backup), import (a snapshot of etcd) or recover (what is left of a cluster that lost its majority).
  method: ""
  # CLAIM/PATH, or to restore also s3://BUCKET/PREFIX, which is read with backup.secret. To recover, several, separated by spaces.
  from: ""
  # To restore: a revision, or a time such as 2026-12-24T14:05:00Z. Empty for the latest state.
  at: ""

# A peer sizes its heap, buffers and caches by the memory limit, 256Mi at least, and may use all of it: request as much.
resources:
  requests: {cpu: 500m, memory: 1Gi}
  limits: {memory: 1Gi}

# Peers on one node fail together. preferred: on different nodes if there are enough; required: otherwise they wait.
antiAffinity: preferred

tls:
  # A secret with tls.crt, tls.key and ca.crt. With it, clients and peers speak TLS only. The certificate must be valid for
  # *.RELEASE-peers.NAMESPACE.svc, RELEASE-peers.NAMESPACE.svc, RELEASE.NAMESPACE.svc and 127.0.0.1.
  secret: ""
  # Or let cert-manager issue and renew it: {name: my-issuer, kind: ClusterIssuer}. It must be a CA's, not a self-signed one.
  issuer: {}
  # TLS alone encrypts the traffic and authenticates the peers. It asks clients for no certificate, so until you enable users, every pod
  # that reaches the peers can read and change everything. With true, clients need a certificate that the CA in ca.crt has issued.
  requireClientCertificate: false

backup:
  # Runs 'cairn backup schedule' in a pod of its own.
  enabled: false
  # s3://BUCKET/PREFIX, or this directory on the volume of that pod.
  target: /var/lib/cairn/backups
  every: 6h
  # Also archive the Raft log, so that losing every peer loses at most 5 s of writes, and any moment can be restored.
  continuous: false
  keep: {hourly: 24, daily: 7, weekly: 4}
  # A secret whose keys become variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, and AWS_REGION or AWS_ENDPOINT_URL.
  # They are also files in /s3: for a private CA, add its certificate as ca.crt, and AWS_CA_BUNDLE=/s3/ca.crt.
  secret: ""
  # For S3, space for two backups, which are verified here first. For a directory, space for all that are kept.
  storage: {size: 20Gi, className: ""}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 2Gi}

metrics:
  # For the Prometheus operator.
  serviceMonitor: false
