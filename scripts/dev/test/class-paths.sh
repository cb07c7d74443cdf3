#!/usr/bin/env bash
# Tests Cairn on the class paths of real applications: class-paths.sh [--installed] [PROGRAM...]
# Maven resolves each class path with cairn-client and with cairn-embedded. Prints the table of
# docs/reference/class-paths.md, and checks the jar sizes. Installs Cairn's artifacts first, unless given --installed.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

readonly SOURCES=$CAIRN_HOME/scripts/dev/test/class-paths
readonly CLIENT_BYTES_MAX=15000000 EMBEDDED_BYTES_MAX=65000000
readonly PROBE_SECONDS=300
readonly SPRING='org.springframework.boot:spring-boot-starter-webflux org.springframework.boot:spring-boot-starter-actuator
  org.springframework.boot:spring-boot-starter-integration io.cairn:cairn-spring-boot-starter'
VERSION=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$CAIRN_HOME/pom.xml")

programs=()
declare -A titles hosts libraries
# program NAME TITLE HOST DEPENDENCY...: defines an application. HOST is the class in class-paths/ that uses the
# application's own libraries. A dependency is GROUP:ARTIFACT[:VERSION], with the prefix "bom:" for a BOM. The
# dependencies precede Cairn in the POM, so their versions take precedence.
program() {
  programs+=("$1")
  titles[$1]=$2 hosts[$1]=$3 libraries[$1]=${*:4}
}

# All applications reuse one data directory, so those whose RocksDB reads only table format 5 must run first.
program kafka-3 'Kafka Streams 3.9 (RocksDB 7.9)' Kafka org.apache.kafka:kafka-streams{,-test-utils}:3.9.2
program spark 'Spark 3.5 (Guava 14, RocksDB 8.3)' Spark org.apache.spark:spark-core_2.13:3.5.10
program plain 'no other library' Plain
program flink-2 'Flink 2.3 (RocksDB 8.10)' Flink org.apache.flink:flink-{statebackend-rocksdb,streaming-java,clients}:2.3.0
program kafka-4 'Kafka Streams 4.4 (RocksDB 10.1)' Kafka org.apache.kafka:kafka-streams{,-test-utils}:4.4.0
program hadoop 'Hadoop 3.4, protobuf 3.25' Hadoop org.apache.hadoop:hadoop-common:3.4.3 com.google.protobuf:protobuf-java:3.25.8
program spring-3 'Spring Boot 3.5 (Netty 4.1)' Spring bom:org.springframework.boot:spring-boot-dependencies:3.5.16 "$SPRING"
program spring-4 'Spring Boot 4.2' Spring bom:org.springframework.boot:spring-boot-dependencies:4.2.1 "$SPRING"
program jetcd 'jetcd 0.8.7' Jetcd io.etcd:jetcd-core:0.8.7
program quarkus 'Quarkus 3.33 (gRPC, Vert.x)' Quarkus bom:io.quarkus:quarkus-bom:3.33.2 io.quarkus:quarkus-grpc io.grpc:grpc-services
program grpc-old 'grpc-java 1.50' Grpc io.grpc:grpc-{netty,services,stub,protobuf}:1.50.2
program grpc-new 'grpc-java 1.86' Grpc io.grpc:grpc-{netty,services,stub,protobuf}:1.86.0
program junit-5 'JUnit 5.12' Junit bom:org.junit:junit-bom:5.12.2 org.junit.jupiter:junit-jupiter \
  org.junit.platform:junit-platform-launcher io.cairn:cairn-junit
program flink-1 'Flink 1.20 (RocksDB 6.20)' Flink org.apache.flink:flink-{statebackend-rocksdb,streaming-java,clients}:1.20.5

# dependency GROUP:ARTIFACT[:VERSION] [XML]
dependency() {
  local group artifact version
  IFS=: read -r group artifact version <<<"$1"
  say "<dependency><groupId>$group</groupId><artifactId>$artifact</artifactId>${version:+<version>$version</version>}${2:-}</dependency>"
}

# pom NAME XML
pom() {
  mkdir -p "$work/$1"
  say "<project><modelVersion>4.0.0</modelVersion><groupId>org.example</groupId><artifactId>$1</artifactId><version>1</version>
    $2</project>" >"$work/$1/pom.xml"
}

# module PROGRAM client|embedded
module() {
  local library managed='' listed=''
  for library in ${libraries[$1]} "bom:io.cairn:cairn-bom:$VERSION" "io.cairn:cairn-$2"; do
    case $library in
      bom:*) managed+=$(dependency "${library#bom:}" '<type>pom</type><scope>import</scope>') ;;
      *) listed+=$(dependency "$library") ;;
    esac
  done
  pom "$1-$2" "<dependencyManagement><dependencies>$managed</dependencies></dependencyManagement><dependencies>$listed</dependencies>"
}

# Resolves all class paths in one Maven run, and writes each to $work/MODULE/path.
resolve() {
  local name modules='<module>../one-platform</module>'
  pom one-platform "$(sed -n '/^<dependencies>/,/^<\/dependencies>/p' "$CAIRN_HOME/docs/reference/class-paths.md")"
  for name in "${programs[@]}"; do
    module "$name" client
    module "$name" embedded
    modules+="<module>../$name-client</module><module>../$name-embedded</module>"
  done
  pom all "<packaging>pom</packaging><modules>$modules</modules>"
  mvn -B -q -f "$work/all/pom.xml" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath -Dmdep.outputFile=path
}

# compile MODULE HOST
compile() {
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none -nowarn -d "$work/$1/classes" -cp "$(<"$work/$1/path")" \
    -sourcepath "$SOURCES" "$SOURCES"/{ClientProbe,EmbeddedProbe,JoinProbe,"$2"}.java >"$work/javac.log" 2>&1 || die "$1: $(<"$work/javac.log")"
}

# run MODULE CLASS ARGUMENT...: runs a class on the module's class path. The class was compiled in the same
# application's embedded module. Set seconds=0 to disable the timeout.
run() {
  timeout "${seconds:-$PROBE_SECONDS}" "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Xmx1g -Djava.io.tmpdir="$work" "${PEER_FLAGS[@]}" \
    -cp "$work/${1/%-client/-embedded}/classes:$(<"$work/$1/path")" "${@:2}"
}

# verdict MODULE CLASS ARGUMENT...
verdict() {
  if run "$@" >"$work/$1/log" 2>&1; then
    say works
  else
    grep -A 30 '^FAILED' "$work/$1/log" >&2 || tail -n 30 "$work/$1/log" >&2
    say FAILS
  fi
}

# fingerprint [FILTER...]: prints the checksums of the data files. FILTER is passed to find.
fingerprint() { (cd "$work/data" && find . -type f "$@" -exec sha256sum {} + | sort); }

# refusal MODULE PATTERN [FILTER...]: checks that the peer fails to start, reports the reason, and changes no file.
refusal() {
  local before
  before=$(fingerprint "${@:3}")
  expect_failure "$1" "$2" run "$1" EmbeddedProbe Plain "$work/data"
  diff <(say "$before") <(fingerprint "${@:3}") || die "$1 was refused, but changed these files"
}

# weigh MODULE BYTES_MAX
weigh() {
  local jars bytes
  IFS=: read -r -a jars <<<"$(<"$work/$1/path")"
  bytes=$(cat "${jars[@]}" | wc -c)
  say "$1: ${#jars[@]} jars, $bytes bytes"
  ((bytes < $2)) || die "$1 should be below $2 bytes"
}

# missing_classes JAR...: prints the dropped classes that Cairn's own classes or a service provider can reach.
missing_classes() {
  local jar
  for jar; do
    (cd "$work" && "$JAVA_HOME/bin/jar" --extract --file "$jar" META-INF/services)
  done
  "$JAVA_HOME/bin/jdeps" -J-XX:TieredStopAtLevel=1 --multi-release "$OLDEST_JDK" -verbose:class -filter:none \
    -cp "$(<"$work/one-platform/path")" "$@" >"$work/references" || die "jdeps has failed"
  awk -f "$SOURCES/missing.awk" "$work"/META-INF/services/* "$work/references"
}

check_jars() {
  local jars jar
  mapfile -t jars < <(tr : '\n' <"$work/one-platform/path" | grep -E '/cairn-(client|embedded)-')
  for jar in "${jars[@]}"; do
    ! "$JAVA_HOME/bin/jar" --list --file "$jar" | grep -E '\.class$|^META-INF/services/.' | grep -vE '^io/cairn/|^META-INF/services/(io\.cairn|org\.apache\.ratis)\.' \
      || die "$jar has these under their own names; add a relocation to ratis-app/shaded/pom.xml"
  done
  # Shading drops classes, and what cairn-client does not use, cairn-embedded may need.
  missing_classes "${jars[@]}" >"$work/missing"
  ! grep . "$work/missing" || die "shading has dropped these classes"
}

require_maven
work=$(mktemp -d)
server=
trap '[[ -z $server ]] || { touch "$work/stop"; wait "$server" || true; }; rm -rf "$work"' EXIT
mkdir "$work/data"

if [[ ${1:-} == --installed ]]; then
  shift
else
  step "install Cairn's artifacts"
  (cd "$CAIRN_HOME" && mvn -B -q -DskipTests -Dspotless.check.skip install -am -pl ratis-app/junit,ratis-app/spring,ratis-app/rocksdb,ratis-app/bom)
fi
for kind in sources javadoc; do
  compgen -G "$CAIRN_HOME/ratis-app/client/target/cairn-client-*-$kind.jar" >/dev/null || die "mvn install has not built the client's $kind"
done
(($# == 0)) || programs=("$@")

step "resolve the class paths"
resolve

step "the shaded jars are complete, and hold nothing outside io.cairn"
check_jars

step "a peer for the clients, with the dependencies that docs/reference/class-paths.md gives for one platform"
compile one-platform Server
seconds=0 run one-platform Server "$work/endpoint" "$work/stop" >"$work/server.log" 2>&1 &
server=$!
eventually test -s "$work/endpoint"

table='| Libraries | Client | Embedded |'$'\n''|---|---|---|'
for name in "${programs[@]}"; do
  step "${titles[$name]}"
  compile "$name-embedded" "${hosts[$name]}"
  client=$(verdict "$name-client" ClientProbe "${hosts[$name]}" "$(<"$work/endpoint")")
  if [[ $name == flink-1 ]]; then
    refusal flink-1-embedded 'Cairn needs RocksDB 7.9 to 11.x, but the class path has 6.20'
    embedded='does not start'
  else
    embedded=$(verdict "$name-embedded" EmbeddedProbe "${hosts[$name]}" "$work/data")
  fi
  table+=$'\n'"| ${titles[$name]} | $client | $embedded |"
done
say "$table"
[[ $table != *FAILS* ]] || die "Cairn does not fit into all programs"
(($# == 0)) || exit 0
! grep -vxFf "$CAIRN_HOME/docs/reference/class-paths.md" <<<"$table" || die "docs/reference/class-paths.md lacks these rows"

step "the store uses only what the oldest RocksDB has"
find "$CAIRN_HOME/statemachine/store/src/main/java" -name '*.java' -exec \
  "$JAVA_HOME/bin/javac" -proc:none -nowarn -d "$work/store" -cp "$(<"$work/kafka-3-embedded/path")" {} +

step "an old RocksDB refuses the tables of a newer one"
# The last probe may have stopped during a snapshot, whose unfinished files any startup deletes.
rm -rf "$work"/data/*/snapshots/*.tmp
# Ignore the identity file, because every startup increments a counter in it.
refusal kafka-3-embedded 'has table format 6, but with RocksDB 7.9.* run this peer with RocksDB [0-9.]+$' ! -name identity

step "snapshots of Cairn's own RocksDB reach peers with 8.6 or newer, and stop older ones"
for name in flink-2 kafka-4; do
  [[ $(verdict "$name-embedded" JoinProbe "$(<"$work/endpoint")") == works ]] || die "$name cannot join"
done
expect_failure kafka-3 'new stopped: .* has table format 6, but with RocksDB 7.9' run kafka-3-embedded JoinProbe "$(<"$work/endpoint")"

step "sizes"
weigh plain-client "$CLIENT_BYTES_MAX"
weigh one-platform "$EMBEDDED_BYTES_MAX"

say "passed: Cairn on the class paths of other programs"
