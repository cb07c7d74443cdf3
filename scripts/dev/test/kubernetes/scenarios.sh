# shellcheck shell=bash
# shellcheck disable=SC2154 # kubernetes.sh sets work
# Defines the test scenarios for the Helm release "shop". Source this file. The scenarios run in this order after the
# installation, and any of them can be skipped.

# shellcheck disable=SC2034 # for kubernetes.sh
readonly SCENARIOS=(upgrade lose_leader lose_claim lose_pods scale spare secure drill recover restore import)
# The timeout for pods to become ready. It allows for a busy machine and a restart backoff.
readonly PATIENCE=5m

# documented TEXT [OLD NEW]: runs the command of docs/guides/kubernetes.md that contains TEXT, as it is written or with one replacement.
documented() {
  local command
  command=$(grep -E '^ *(helm|kubectl) ' "$CAIRN_HOME/docs/guides/kubernetes.md" | grep -F -- "$1") || die "the docs have no command with $1"
  [[ $command != *$'\n'* ]] || die "the docs have several commands with $1"
  [[ -z ${2:-} ]] || command=${command/"$2"/$3}
  timeout "$PATIENCE" bash -euc "$command" >output 2>&1 || die "$command failed: $(<output)"
}

# change RELEASE FLAG...
change() { helm upgrade "$1" conf/helm/cairn --reuse-values "${@:2}" >/dev/null; }

# delete_pods NAME...: deletes the pods, and waits until their replacements exist.
delete_pods() {
  kubectl delete pod "$@" >/dev/null
  eventually quietly kubectl get pod "$@"
}

delete_claims() { kubectl delete persistentvolumeclaim --wait=false "$@" >/dev/null; }

# volume_of CLAIM: prints its directory.
volume_of() { say "$work/volumes/$(kubectl get persistentvolumeclaim "$1" --output='jsonpath={.spec.volumeName}')"; }

# logged POD PATTERN
logged() { grep -qE "$2" <<<"$(kubectl logs "$1" 2>&1)"; }

install() {
  # Five peers would request more CPU than two cores have.
  expect "the notes" 'WARNING: There is no TLS' helm install shop conf/helm/cairn --set resources.requests.cpu=50m --wait --timeout="$PATIENCE"
  start_writers
  await_writes
  kubectl wait poddisruptionbudget/shop --for='jsonpath={.status.disruptionsAllowed}=1' >/dev/null
  documented 'helm test shop'
}

upgrade() {
  change shop --set resources.requests.memory=768Mi,resources.limits.memory=768Mi
  expect_nothing_lost
}

lose_leader() {
  delete_pods "$(kubectl exec shop-0 -- cairn leader)"
  expect_nothing_lost
}

lose_claim() {
  delete_claims data-shop-0
  delete_pods shop-0
  expect_nothing_lost
}

lose_pods() {
  delete_pods shop-{0,1,2}
  expect_nothing_lost
}

scale() {
  change shop --set replicas=5
  expect_nothing_lost 5
  expect_failure "pods of members" 'pre-upgrade' change shop --set replicas=3
  expect "the reason" 'cairn member remove shop-4' kubectl logs job/shop-upgrade-check
  kubectl exec shop-0 -- cairn member remove shop-4 >/dev/null
  kubectl exec shop-0 -- cairn member remove shop-3 >/dev/null
  change shop --set replicas=3
  delete_claims data-shop-{3,4}
  expect_nothing_lost
}

# The pod of a spare must become ready, or it would block rolling updates and use up the disruption budget.
spare() {
  documented spares.count=1
  kubectl rollout status statefulset/shop --timeout="$PATIENCE" >/dev/null
  expect "the spare" 'spare.*, shop-3, .*, true$' kubectl exec shop-0 -- cairn member list
  expect_keys shop-3.shop-peers acknowledged
  kubectl wait poddisruptionbudget/shop --for='jsonpath={.status.disruptionsAllowed}=1' >/dev/null
  kubectl exec shop-0 -- cairn member remove shop-3 >/dev/null
  change shop --set spares.count=0
  delete_claims data-shop-3
  expect_nothing_lost
}

# certify NAME HOSTS: makes tls/NAME.pem and tls/NAME.key.
certify() {
  [[ -e tls/ca.pem ]] || "$CAIRN_HOME/scripts/cairn" cert ca >/dev/null
  "$CAIRN_HOME/scripts/cairn" cert peer "$1" --hosts="$2" >/dev/null
}

secure() {
  local password=$SRANDOM$SRANDOM
  certify peers "$(commas {shop,drill}{,-peers}.default.svc '*.'{shop,drill}-peers.default.svc 127.0.0.1)"
  kubectl create secret generic tls --from-file={tls.crt=tls/peers.pem,tls.key=tls/peers.key,ca.crt=tls/ca.pem} >/dev/null
  kubectl create secret generic root --from-literal="login=root:$password" >/dev/null
  change shop --set replicas=0
  kubectl wait --for=delete pod/shop-{0,1,2} --timeout="$PATIENCE" >/dev/null
  change shop --set replicas=3,tls.secret=tls --set-json 'env=[{"name": "CAIRN_USER", "valueFrom": {"secretKeyRef": {"name": "root", "key": "login"}}}]'
  echo https >scheme
  printf '%s\n' --cacert=tls/ca.pem --user="root:$password" >flags
  expect_nothing_lost
  client shop user add "root:$password" >/dev/null
  client shop user grant-role root root >/dev/null
  client shop auth enable >/dev/null
  expect_failure "a client without a login" 'user name is empty' etcdctl --endpoints=https://shop.default.svc:2379 --cacert=tls/ca.pem get /load
  expect_nothing_lost
  documented 'helm test shop'
}

# back_up FLAG...: waits for a scheduled backup. The file "covered" lists the keys that the backup must contain.
back_up() {
  cp acknowledged covered
  change shop --set backup.enabled=true "$@"
  kubectl rollout status statefulset/shop-backup --timeout="$PATIENCE" >/dev/null
  eventually logged shop-backup-0 '^verified: '
}

# Starts an S3 server with a private CA, and creates the Secret "s3" for it.
start_s3() {
  local key=$SRANDOM$SRANDOM
  certify s3 "$NODE"
  mkdir -p s3/backups
  daemon s3 rclone serve s3 s3 --addr="$NODE:9000" --auth-key="cairn,$key" --cert=tls/s3.pem --key=tls/s3.key
  kubectl create secret generic s3 --from-file=ca.crt=tls/ca.pem --from-literal={AWS_CA_BUNDLE=/s3/ca.crt,AWS_REGION=none} \
    --from-literal={AWS_ENDPOINT_URL="https://$NODE:9000",AWS_ACCESS_KEY_ID=cairn,AWS_SECRET_ACCESS_KEY="$key"} >/dev/null
}

# Restores from S3 into a new release. Checks that an upgrade, a rollback and a lost claim do not repeat the restore.
drill() {
  start_s3
  back_up --set backup.target=s3://backups/shop,backup.secret=s3
  documented 'helm get values shop'
  documented 'helm install drill'
  expect_cluster drill 3 covered
  client drill put /load/after-the-restore '' >/dev/null
  echo /load/after-the-restore >>covered
  change drill
  helm rollback drill 1 >/dev/null
  delete_claims data-drill-0
  delete_pods drill-{0,1,2}
  expect_cluster drill 3 covered
  helm uninstall drill >/dev/null
  expect_nothing_lost
}

# Uninstalls the release. Only the keys in the file "covered" have to survive.
uninstall() {
  documented 'helm get values shop'
  documented 'helm uninstall shop'
  cp covered acknowledged
}

checksums() { find "$1" -type f -exec sha256sum {} + | sort; }

recover() {
  local survivor before
  cp acknowledged covered
  expect_keys shop-2.shop-peers covered
  delete_claims data-shop-{0,1}
  delete_pods shop-{0,1}
  uninstall
  survivor=$(volume_of data-shop-2)
  before=$(checksums "$survivor")
  expect_failure "claims of the old cluster" 'set another storage.claimPrefix' \
    helm install shop conf/helm/cairn -f shop.yaml --set bootstrap.method=recover,bootstrap.from=data-shop-2/shop-2
  documented bootstrap.method=recover
  expect "what Helm printed" 'lost: ' cat output
  expect_nothing_lost
  [[ $(checksums "$survivor") == "$before" ]] || die "the recovery changed the surviving claim"
}

# Restores from the backup claim under the old release name. The writers and the backup schedule must find the new
# cluster automatically.
restore() {
  back_up --set backup.target=/var/lib/cairn/backups
  uninstall
  documented storage.claimPrefix=restored s3://backups/shop backups-shop-backup-0/backups
  expect_nothing_lost
  eventually logged shop-backup-0 '^verified: '
}

# Saves a snapshot of a real etcd to the claim "etcd-snapshots". The file "covered" lists its keys.
snapshot_etcd() {
  local endpoint=http://127.0.0.1:3379 volume=etcd-snapshots
  daemon etcd etcd --data-dir=etcd --listen-client-urls="$endpoint" --advertise-client-urls="$endpoint" --listen-peer-urls=http://127.0.0.1:3380
  echo /load/from-etcd >covered
  eventually quietly etcdctl --endpoints="$endpoint" put /load/from-etcd ''
  volume "$volume" | kubectl create --filename=- >/dev/null
  quietly etcdctl --endpoints="$endpoint" snapshot save "volumes/$volume/etcd.db"
  kubectl create --filename=- >/dev/null <<YAML
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: etcd-snapshots}
spec: {volumeName: $volume, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
YAML
}

# Imports an etcd snapshot after a failed attempt. Helm treats a plain retry as an upgrade, and skips the import job.
import() {
  local attempt=(helm upgrade --install moved conf/helm/cairn --set 'replicas=1,storage.claimPrefix=first,bootstrap.method=import')
  snapshot_etcd
  expect_failure "a wrong claim" 'there is no claim "snapshots"' "${attempt[@]}" --set bootstrap.from=snapshots/etcd.db
  expect_failure "a wrong file" 'wrong.db' "${attempt[@]}" --set bootstrap.from=etcd-snapshots/wrong.db
  "${attempt[@]}" --set bootstrap.from=etcd-snapshots/etcd.db >/dev/null
  eventually logged moved-0 'uninstall and reinstall'
  helm uninstall moved --cascade foreground --wait >/dev/null
  documented bootstrap.method=import REGISTRY/cairn cairn
  # This release has neither TLS nor users, and the writers are done.
  echo http >scheme
  : >flags
  expect_cluster moved 3 covered
}
