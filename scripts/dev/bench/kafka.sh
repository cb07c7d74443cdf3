# shellcheck shell=bash
# Runs three Kafka servers on loopback, for comparison. Each server is both a broker and a controller.
# Sourced after common.sh. DIR must be set.

# shellcheck disable=SC2034 # for clusters.sh
readonly KAFKA_ENDPOINTS=127.0.0.1:24092,127.0.0.1:25092,127.0.0.1:26092
readonly KAFKA_CLUSTER_ID=Y2Fpcm4tYmVuY2htYXJrcw
# The flags of Kafka's own start script.
readonly KAFKA_JVM=(-Xms1g -Xmx1g -XX:+UseG1GC -XX:MaxGCPauseMillis=20 -XX:InitiatingHeapOccupancyPercent=35 -XX:+ExplicitGCInvokesConcurrent)

# start_kafka DIR: starts the servers from the jars in $LOG_LIBRARIES. The client waits until they are ready.
start_kafka() {
  local i
  mkdir -p "$1"
  for i in 4 5 6; do
    cat >"$1/k$i.properties" <<EOF
process.roles=broker,controller
node.id=$i
controller.quorum.voters=4@127.0.0.1:24093,5@127.0.0.1:25093,6@127.0.0.1:26093
listeners=PLAINTEXT://127.0.0.1:2${i}092,CONTROLLER://127.0.0.1:2${i}093
controller.listener.names=CONTROLLER
log.dirs=$1/k$i
EOF
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$LOG_LIBRARIES/*" kafka.tools.StorageTool format --cluster-id "$KAFKA_CLUSTER_ID" \
      --config "$1/k$i.properties" >"$1/format" 2>&1 || die "cannot format Kafka's directory: $(tail -n 5 "$1/format")"
  done
  for i in 0 1 2; do
    launch_kafka "$i"
  done
}

# launch_kafka 0|1|2
launch_kafka() {
  local path=$DIR/kafka/k$(($1 + 4))
  start_process "$path" "$JAVA_HOME/bin/java" "${KAFKA_JVM[@]}" -cp "$LOG_LIBRARIES/*" kafka.Kafka "$path.properties"
}
