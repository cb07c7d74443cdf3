#!/usr/bin/env bash
# Tests Maven projects outside this tree: one with the dependency and the test from docs/guides/testing.md,
# and a Spring Boot application based on docs/guides/spring.md. Installs Cairn's artifacts for them, unless given --installed.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

require_maven
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT

# element NAME FILE: extracts that XML element from a documentation page.
element() { sed -n "/^<$1>/,/^<\\/$1>/p" "$CAIRN_HOME/$2"; }

# test_class FILE: extracts the @CairnTest class.
test_class() { sed -n '/^@CairnTest/,/^}/p' "$CAIRN_HOME/$1"; }

[[ -n $(test_class docs/guides/testing.md) ]] || die "docs/guides/testing.md shows no test"

if [[ ${1:-} != --installed ]]; then
  step "install Cairn's artifacts"
  (cd "$CAIRN_HOME" && mvn -B -q -DskipTests -Dspotless.check.skip install -am -pl ratis-app/junit,ratis-app/spring,ratis-app/bom)
fi

step "each jar declares its module name"
for module in statemachine/{api,json,store} ratis-app/{common,api,tls,consensus,server,client,tools,embedded,junit,spring}; do
  jar=("$CAIRN_HOME/$module"/target/cairn-*[0-9T].jar)
  name=${module/statemachine\/api/statemachine}
  expect "${jar[0]}" "^io\.cairn\.${name##*/}(@.*)? automatic" "$JAVA_HOME/bin/jar" --describe-module --file "${jar[0]}"
done

step "a standalone project"
mkdir -p "$project/src/test/java"
cat >"$project/pom.xml" <<XML
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>greeting</artifactId>
  <version>1</version>
  <properties>
    <maven.compiler.release>$OLDEST_JDK</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>
  <dependencies>
$(element dependency docs/guides/testing.md)
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>$(sed -n 's/.*<slf4j.version>\(.*\)<.*/\1/p' "$CAIRN_HOME/pom.xml")</version>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
    </plugins>
  </build>
</project>
XML
{
  printf 'import static org.junit.jupiter.api.Assertions.assertEquals;\n'
  printf 'import %s;\n' io.cairn.client.CairnClient io.cairn.embedded.CairnCluster io.cairn.junit.CairnTest org.junit.jupiter.api.Test
  test_class docs/guides/testing.md
} >"$project/src/test/java/GreetingTest.java"
mvn -B -f "$project/pom.xml" test >"$project/output" 2>&1 || die "its test failed: $(<"$project/output")"
expect "its test" 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0' cat "$project/output"

step "its test logs a few lines"
lines=$(grep -c '] INFO ' "$project/output" || true)
((lines > 0 && lines < 30)) || die "its test logged $lines lines at INFO"

step "its class path has no test tooling, and only artifacts of Cairn that the BOM lists"
artifacts=$(grep -F 'name="surefire.test.class.path"' "$project"/target/surefire-reports/TEST-*.xml | grep -oE 'cairn-[^/:]*\.jar')
for artifact in $artifacts; do
  [[ $artifact != *-tests.jar ]] || die "$artifact is on the class path"
  grep -qF "<artifactId>${artifact%%-[0-9]*}</artifactId>" "$CAIRN_HOME/ratis-app/bom/pom.xml" || die "$artifact is on the class path, but not in the BOM"
done

step "a Spring Boot application, whose parent POM also manages many of Cairn's dependencies"
rm -rf "$project/src"
mkdir -p "$project/src/test/java"
cat >"$project/pom.xml" <<XML
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>$(sed -n 's/.*<spring-boot.version>\(.*\)<.*/\1/p' "$CAIRN_HOME/pom.xml")</version>
  </parent>
  <groupId>org.example</groupId>
  <artifactId>application</artifactId>
  <version>1</version>
$(element dependencyManagement docs/guides/spring.md)
  <dependencies>
$(element dependency docs/guides/spring.md)
    <dependency>
      <groupId>io.cairn</groupId>
      <artifactId>cairn-junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
XML
cat >"$project/src/test/java/ApplicationTest.java" <<'JAVA'
import io.cairn.client.CairnClient;
import io.cairn.embedded.CairnCluster;
import io.cairn.junit.CairnTest;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

@CairnTest
class ApplicationTest {
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void shouldReachItsCluster(CairnCluster cluster) {
        String endpoint = "--cairn.endpoints=" + cluster.endpoints().get(0);
        try (var spring = SpringApplication.run(Application.class, endpoint)) {
            spring.getBean(CairnClient.class).kv().put("greeting", "hello");
        }
    }
}
JAVA
expect "its test" 'Tests run: 1, Failures: 0, Errors: 0, Skipped: 0' mvn -B -f "$project/pom.xml" test

say "passed: Cairn as a library"
