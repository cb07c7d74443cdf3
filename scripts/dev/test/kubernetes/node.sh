# shellcheck shell=bash
# shellcheck disable=SC2154 # kubernetes.sh sets work and tools
# Runs a single-node Kubernetes cluster as plain processes, with Cairn as its store. Sourced inside the namespaces of
# isolate.sh.

readonly NODE=10.244.0.1 PODS=10.244.0.0/24 SERVICES=10.96.0.0/24
# Every claim consumes one persistent volume.
readonly VOLUMES=40

# daemon NAME COMMAND...
daemon() { "${@:2}" >"$work/logs/$1.log" 2>&1 </dev/null & }

start_network() {
  hostname node
  ip link set lo up
  # Without a fixed MAC address, a bridge uses the address of one pod's interface, and changes it when that pod is
  # deleted.
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add "$NODE/24" dev pods
  ip link set pods up
  # Service addresses need a route.
  ip route add default dev pods
  echo 1 >/proc/sys/net/ipv4/ip_forward
  # The test's clients find Services by name, as pods do.
  printf 'nameserver %s\nsearch cluster.local\noptions ndots:5\n' "$NODE" >"$work/resolv.conf"
  mount --bind "$work/resolv.conf" /etc/resolv.conf
}

# The API server uses one key for TLS and for service accounts, and all components share one token. This is safe because
# the network is private.
make_credentials() {
  local token=$SRANDOM$SRANDOM
  quietly openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -addext "subjectAltName=IP:$NODE" -keyout "$work/api.key" -out "$work/api.crt"
  echo "$token,admin,admin,system:masters" >"$work/tokens.csv"
  quietly kubectl config set-cluster node --server="https://$NODE:6443" --certificate-authority="$work/api.crt"
  quietly kubectl config set-credentials admin --token="$token"
  quietly kubectl config set-context node --cluster=node --user=admin
  quietly kubectl config use-context node
}

start_control_plane() {
  local client=(--kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0)
  daemon store "$CAIRN_HOME/scripts/start-peer.sh" --data-dir="$work/store" --memory-limit=384MiB
  eventually http_ok 2381 /readyz
  daemon api-server kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address="$NODE" --service-cluster-ip-range="$SERVICES" \
    --tls-cert-file="$work/api.crt" --tls-private-key-file="$work/api.key" --token-auth-file="$work/tokens.csv" --authorization-mode=RBAC \
    --service-account-issuer=node --service-account-key-file="$work/api.key" --service-account-signing-key-file="$work/api.key" \
    --kubelet-preferred-address-types=InternalIP
  eventually quietly kubectl get --raw /readyz
  daemon controller-manager kube-controller-manager "${client[@]}" --flex-volume-plugin-dir="$work/plugins"
  daemon scheduler kube-scheduler "${client[@]}"
}

# Imports the image of the pause container, which holds a pod's namespaces.
import_pause_image() {
  mkdir "$work/pause"
  tar --create --file="$work/pause.tar" --directory="$tools/debian/bin" busybox
  oci_layer "$work/pause" "$work/pause.tar"
  oci_finish "$work/pause" pause 1 "$(dpkg --print-architecture)" 1970-01-01T00:00:00Z '{"Entrypoint":["/busybox","sleep","inf"]}'
  tar --create --directory="$work/pause" oci-layout index.json blobs | ctr --namespace=k8s.io images import -
}

# start_containerd IMAGE
start_containerd() {
  mkdir "$work/cni"
  cat >"$work/cni/pods.conflist" <<JSON
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$PODS", "routes": [{"dst": "0.0.0.0/0"}]}}]}
JSON
  cat >"$work/containerd.toml" <<TOML
version = 2
root = "$work/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:1"
disable_apparmor = true
# Lowering the score needs CAP_SYS_RESOURCE.
restrict_oom_score_adj = true
cni = {bin_dir = "$tools/debian/usr/lib/cni", conf_dir = "$work/cni"}
TOML
  daemon containerd containerd --config="$work/containerd.toml"
  eventually quietly ctr version
  import_pause_image >/dev/null
  ctr --namespace=k8s.io images import "$1" >/dev/null
}

start_kubelet() {
  cat >"$work/kubelet.yaml" <<YAML
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
cgroupDriver: cgroupfs
clusterDNS: [$NODE]
clusterDomain: cluster.local
resolvConf: ""
volumePluginDir: $work/plugins
protectKernelDefaults: true
makeIPTablesUtilChains: false
failSwapOn: false
oomScoreAdj: $(</proc/self/oom_score_adj)
maxOpenFiles: $(ulimit -Hn)
# Ignore disk usage, because the disk is shared with the host and a deleted image could not be pulled again.
evictionHard: {memory.available: 100Mi}
imageGCHighThresholdPercent: 100
YAML
  daemon kubelet kubelet --config="$work/kubelet.yaml" --kubeconfig="$KUBECONFIG" --node-ip="$NODE"
  # The zero values leave the host's connection tracking settings unchanged.
  daemon proxy kube-proxy --kubeconfig="$KUBECONFIG" --proxy-mode=nftables --cluster-cidr="$PODS" --oom-score-adj="$(</proc/self/oom_score_adj)" \
    --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
}

# Starts CoreDNS without a cache, which matches kubeadm's configuration for cluster names.
start_dns() {
  printf '. {\n bind %s\n kubernetes cluster.local {\n  kubeconfig %s node\n }\n}\n' "$NODE" "$KUBECONFIG" >"$work/Corefile"
  daemon dns coredns -conf "$work/Corefile"
}

# volume NAME: prints the manifest of a local volume. Unlike a hostPath volume, it supports fsGroup.
volume() {
  mkdir -p "$work/volumes/$1/lost+found"
  cat <<YAML
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: $1}
spec:
  storageClassName: local
  capacity: {storage: 20Gi}
  accessModes: [ReadWriteOnce]
  local: {path: $work/volumes/$1}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [node]}]}]}}
YAML
}

storage() {
  local i
  cat <<YAML
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
volumeBindingMode: WaitForFirstConsumer
YAML
  for ((i = 0; i < VOLUMES; i++)); do
    volume "volume-$i"
  done
}

# start_node IMAGE
start_node() {
  export KUBECONFIG=$work/kubeconfig
  mkdir "$work/logs"
  start_network
  make_credentials
  start_control_plane
  start_containerd "$1"
  start_kubelet
  start_dns
  storage | kubectl create --filename=- >/dev/null
  kubectl label namespace default pod-security.kubernetes.io/enforce=restricted >/dev/null
  eventually quietly kubectl wait node/node --for=condition=Ready
  eventually quietly kubectl get serviceaccount default
}
