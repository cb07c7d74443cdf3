#!/usr/bin/env bash
# Checks the Helm chart without Kubernetes: lints it, renders it with different values, and compares every object with its schema.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly CHART=$CAIRN_HOME/conf/helm/cairn

tools=$("$CAIRN_HOME/scripts/dev/install/chart-tools.sh")
if [[ -z $tools ]]; then
  say "NOT RUN: the Helm chart"
  exit 0
fi
helm() { "$tools/helm/bin/helm" "$@"; }

# check KIND VALUE...: renders and validates the chart, which must contain an object of KIND.
check() {
  local kind=$1
  shift
  helm template shop "$CHART" --namespace=store "${@/#/--set=}" | PYTHONPATH=$tools/python python3 "$CAIRN_HOME/scripts/dev/test/image/schemas.py" "$tools/modules" "$kind"
}

# notes VALUE...: prints the notes that 'helm install' would show.
notes() { helm install shop "$CHART" --dry-run=client "${@/#/--set=}" | sed -n '/^NOTES:/,$p'; }

step "the chart is well-formed, and what it renders is valid"
helm lint --strict "$CHART" >/dev/null
expect "by default" 'valid: 8 objects' check StatefulSet
expect "with a secret" 'valid: 8 objects' check StatefulSet tls.secret=mine replicas=5 antiAffinity=required storage.className=fast \
  'image.pullSecrets[0].name=mine' 'env[0].name=CAIRN_RAFT_LOG_MAX_BYTES' 'env[0].value=256MiB'
placed=(zoneSpread=required nodeSelector.disk=ssd 'tolerations[0].key=dedicated' priorityClassName=high)
expect "with a placement" 'valid: 8 objects' check StatefulSet "${placed[@]}"
for rendered in 'whenUnsatisfiable: DoNotSchedule' 'disk: ssd' 'key: dedicated' 'priorityClassName: "high"'; do
  expect "with a placement" "$rendered" helm template shop "$CHART" --show-only=templates/peers.yaml "${placed[@]/#/--set=}"
done
expect "with spares" 'valid: 8 objects' check StatefulSet spares.count=1
for rendered in 'replicas: 4$' '[-]-spares, "3", "5m", "3"'; do
  expect "with spares" "$rendered" helm template shop "$CHART" --set=spares.count=1,spares.after=5m
done
expect "scaled to zero" 'replicas: 0$' helm template shop "$CHART" --set=spares.count=1,replicas=0
expect "with a certificate" 'valid: 9 objects' check Certificate tls.issuer.name=ca tls.issuer.kind=ClusterIssuer
expect "with metrics" 'valid: 9 objects' check ServiceMonitor metrics.serviceMonitor=true
expect "with backups" 'valid: 9 objects' check StatefulSet backup.enabled=true backup.target=s3://backups/shop backup.secret=s3 \
  backup.storage.className=cheap tls.secret=mine 'env[0].name=CAIRN_USER' 'env[0].value=root'
expect "with continuous backups" 'valid: 9 objects' check StatefulSet backup.enabled=true backup.continuous=true
for rendered in '- --continuous$' 'value: http://shop-0\.shop-peers\..*,http://shop-2\.shop-peers\.[a-z]+\.svc:2379$'; do
  expect "with continuous backups" "$rendered" helm template shop "$CHART" --set=backup.enabled=true,backup.continuous=true
done
expect "to restore" 'valid: 10 objects' check Job bootstrap.method=restore bootstrap.from=s3://backups/shop backup.secret=s3
expect "to recover" 'valid: 10 objects' check Job bootstrap.method=recover 'bootstrap.from=data-old-3/old-3 data-old-4/old-4'
expect "with the values of an older chart" 'valid: 8 objects' check StatefulSet spares=null bootstrap=null storage.claimPrefix=null stateMachine=null \
  networkPolicy=null backup.serviceAccountName=null zoneSpread=null nodeSelector=null tolerations=null
expect "with a state machine" 'valid: 8 objects' check StatefulSet stateMachine.configMap=jobs-1
expect "to recover with one" 'valid: 10 objects' check Job stateMachine.configMap=jobs-1 tls.secret=mine bootstrap.method=recover bootstrap.from=data-old-3/old-3
expect_failure "nonsense" 'StatefulSet.*many' check StatefulSet resources.limits=many
expect_failure "nonsense for cert-manager" 'Certificate.*colour' check Certificate tls.issuer.name=ca tls.issuer.colour=red

step "every pod requests CPU, so that a busy node does not starve it"
for template in peers backup bootstrap test check; do
  expect "$template" 'cpu: [0-9]+m' helm template shop "$CHART" --show-only="templates/$template.yaml" \
    --set=backup.enabled=true,bootstrap.method=restore,bootstrap.from=s3://backups/shop
done

step "the peers and a recovery get the state machine"
for template in peers bootstrap; do
  for line in '(CAIRN_STATE_MACHINE, value: |--state-machine=)/machine/machine.jar' 'name: machine, mountPath: /machine,' 'name: machine, configMap: .name: "jobs-1"'; do
    expect "$template" "$line" helm template shop "$CHART" --show-only="templates/$template.yaml" \
      --set=stateMachine.configMap=jobs-1,bootstrap.method=recover,bootstrap.from=data-old-3/old-3
  done
done

step "a restore gets it too, and the point in time"
restore=(helm template shop "$CHART" --show-only=templates/bootstrap.yaml '--set=bootstrap.method=restore,bootstrap.from=s3://backups/shop')
expect "the state machine" '[-]-state-machine=/machine/machine.jar' "${restore[@]}" --set=stateMachine.configMap=jobs-1
expect "approved code" '[-]-run-code' "${restore[@]}" --set=bootstrap.runCode=true
[[ $("${restore[@]}") != *--run-code* ]] || die "the code in a backup runs without approval"
expect "a time" '"--at=2026-12-24T14:05:00Z"' "${restore[@]}" --set=bootstrap.at=2026-12-24T14:05:00Z
expect "a revision" '"--at=3110400000123"' "${restore[@]}" --set-json=bootstrap.at=3110400000123
[[ $("${restore[@]}" --set=bootstrap.at=4711 --set=bootstrap.at=) != *--at=* ]] || die "an empty bootstrap.at is passed on"

step "an invalid restore is rejected, and does not become an empty cluster"
expect_failure "a misspelled value" 'boostrap' notes boostrap.method=restore
expect_failure "a misspelled method" 'bootstrap/method' notes bootstrap.method=backup bootstrap.from=s3://backups/shop
expect_failure "no method" 'needs bootstrap.method' notes bootstrap.from=s3://backups/shop
expect_failure "no source" 'needs bootstrap.from' notes bootstrap.method=restore

# rendered TEMPLATE VALUE...
rendered() { helm template shop "$CHART" --show-only="templates/$1.yaml" "${@:2}"; }

step "the ports are closed to other pods by default"
expect "by default" 'kind: NetworkPolicy' rendered network
expect "with the values of an older chart" 'kind: NetworkPolicy' rendered network --set=networkPolicy=null
expect "a client" 'valid: 8 objects' check NetworkPolicy 'networkPolicy.clients[0].podSelector.matchLabels.app=orders'
expect "a client" 'app: orders' rendered network --set='networkPolicy.clients[0].podSelector.matchLabels.app=orders'
expect "the test pod" 'app.kubernetes.io/name: cairn-test' rendered test
expect_failure "disabled" 'could not find template' rendered network --set=networkPolicy.enabled=false

step "an upgrade and a rollback are checked, unless they stop the cluster"
for event in upgrade rollback; do
  expect "$event" "args: .$event, \"shop\", shop-peers.default.svc, \"4\"," rendered check --set=spares.count=1
done
expect_failure "scaled to zero" 'could not find template' rendered check --set=replicas=0

step "only the pods that access the backups have their service account"
account=--set=backup.enabled=true,backup.serviceAccountName=s3,bootstrap.method=restore,bootstrap.from=s3://backups/shop
for template in backup bootstrap; do
  expect "$template" 'serviceAccountName: "s3"' rendered "$template" "$account"
done
[[ $(rendered peers "$account") != *serviceAccountName* ]] || die "the peers have the service account of the backups"

step "an imported cluster keeps its history, as etcd does"
expect "an import" 'AUTO_COMPACTION_RETENTION, value: "0"' rendered peers --set=bootstrap.method=import,bootstrap.from=claim/etcd.db
[[ $(rendered peers) != *AUTO_COMPACTION* ]] || die "a new cluster keeps all history"

step "it warns of what is unsafe, and of nothing else"
for warning in 'no TLS' 'no CAIRN_USER' 'no backups' 'share a node'; do
  expect "by default" "^WARNING: .*$warning" notes
done
expect "one peer" '^WARNING: With replicas=1' notes replicas=1
expect "backups on a claim" '^WARNING: Backups are kept on a claim' notes backup.enabled=true
expect "TLS alone" '^WARNING: Clients are asked for no certificate' notes tls.secret=mine
expect "client certificates" 'name: CAIRN_TRUSTED_CA_FILE' helm template shop "$CHART" --set=tls.secret=mine,tls.requireClientCertificate=true
safe=$(notes tls.secret=mine tls.requireClientCertificate=true 'env[0].name=CAIRN_USER' backup.enabled=true backup.target=s3://backups/shop antiAffinity=required)
[[ $safe != *WARNING* ]] || die "a safe release gets a warning: $safe"

say "passed: the Helm chart"
