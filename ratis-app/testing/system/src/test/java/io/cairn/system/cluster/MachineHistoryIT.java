package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.cli.CliInProcess;
import io.cairn.client.CairnClient;
import io.cairn.client.KeyRange;
import io.cairn.client.admin.Auth;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Checkout;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/guides/debug-machine.md. */
class MachineHistoryIT {
    private static final Path STOCK =
            Checkout.ROOT.resolve("ratis-app/junit/src/test/java/io/cairn/junit/examples/Stock.java");

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private PeerProcess peer;
    private Path backups;

    private CairnClient client(String user) {
        return CairnClient.builder(List.of(peer.address().clientUrl()))
                .user(user, "secret")
                .requestTimeout(Await.LONG)
                .build();
    }

    private String online(int exitCode, String... args) {
        return CliInProcess.run(
                exitCode,
                Stream.concat(
                                Stream.of(
                                        "--endpoints=" + peer.address().clientUrl(),
                                        "--user=root:secret",
                                        "--command-timeout=1m",
                                        "--dial-timeout=1m"),
                                Stream.of(args))
                        .toArray(String[]::new));
    }

    private String[] offline(String... args) {
        return Stream.concat(
                        Stream.of(args),
                        Stream.of("--offline=" + backups, "--run-code", "--staging=" + directory.resolve("staging")))
                .toArray(String[]::new);
    }

    /** An offline read needs the client and the server to share gRPC, as in the distribution, so omit the shaded client. */
    private String read(String... args) throws IOException {
        ProcessBuilder command = CliProcess.command(List.of(args));
        int at = command.command().indexOf("-cp") + 1;
        String classPath = command.command().get(at);
        command.command().set(at, classPath.replaceAll("(cairn-client-[\\d.]+)\\.jar", "$1-unshaded.jar"));
        command.command().removeIf(flag -> flag.startsWith("-XX:AOTCache="));
        Process process = command.redirectError(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("errors").toFile()))
                .start();
        try (InputStream output = process.getInputStream()) {
            String text = new String(output.readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue())
                    .as(Files.readString(directory.resolve("errors")))
                    .isZero();
            return text;
        }
    }

    private static Bytes add(String tenant, long item, long count) {
        return Bytes.utf8("{\"Add\":{\"tenant\":\"%s\",\"item\":%d,\"count\":%d}}".formatted(tenant, item, count));
    }

    private static Bytes call(String name, String tenant) {
        return Bytes.utf8("{\"%s\":{\"tenant\":\"%s\"}}".formatted(name, tenant));
    }

    @Test
    void shouldFindTheCommandThatWroteAWrongValue() throws Exception {
        backups = directory.resolve("backups");
        Path deployed = Files.copy(STOCK, directory.resolve("Stock.java"));
        peer = clusters.of(1, directory, "--state-machine=" + deployed, "--bcrypt-cost=4")
                .start()
                .peer(1);
        Path buggy = Files.writeString(
                Files.createDirectory(directory.resolve("next")).resolve("Stock.java"),
                Files.readString(STOCK).replace("+ count;", "+ (byte) count;"));
        addUsers();
        try (OperatorShell shell = new OperatorShell(directory).at(List.of(peer));
                CairnClient ana = client("ana");
                CairnClient bo = client("bo");
                CairnClient root = client("root")) {
            shell.start("--user=root:secret backup schedule --continuous " + backups)
                    .awaitOutput("archiving the Raft log");
            Await.until(
                    "the first backup, with which the history begins",
                    () -> root.backups().schedules().stream()
                            .anyMatch(schedule -> schedule.backupAge().isPresent()));
            keepTenantsApart(ana, bo);
            ana.machine().submit(add("acme", 7, 300));
            root.log("orders").append(Bytes.utf8("first"));
            awaitArchive(root);
            assertThat(CliInProcess.run(0, offline("machine", "replay", "--state-machine=" + STOCK)))
                    .contains("None differs");
            assertThat(CliInProcess.run(1, offline("machine", "replay", "--state-machine=" + buggy)))
                    .containsSubsequence(
                            "ana",
                            add("acme", 7, 300).text(),
                            "put stock/acme #a7 = 301",
                            "new code",
                            "put stock/acme #a7 = 45");

            Files.copy(buggy, deployed, StandardCopyOption.REPLACE_EXISTING);
            root.machineAdmin().reload();
            ana.machine().submit(add("acme", 7, 256));
            root.log("orders").delete();
            awaitArchive(root);
        }
        readThePast();
        exportAndImport();
    }

    private void addUsers() {
        try (CairnClient client = CairnClient.builder(List.of(peer.address().clientUrl()))
                .requestTimeout(Await.LONG)
                .build()) {
            Auth auth = client.auth();
            Map.of("root", "root", "ana", "acme", "bo", "bolt").forEach((user, role) -> {
                auth.addUser(user, "secret");
                auth.addRole(role);
                auth.grantRole(user, role);
            });
            auth.grantPermission(
                    "acme",
                    new Auth.Permission(Auth.Permission.Kind.READ_WRITE, KeyRange.key(Bytes.utf8("cairn:machine"))));
            auth.grantPermission(
                    "bolt",
                    new Auth.Permission(Auth.Permission.Kind.WRITE, KeyRange.key(Bytes.utf8("cairn:machine/Add"))));
            auth.enable();
        }
    }

    private void keepTenantsApart(CairnClient ana, CairnClient bo) {
        LongStream.rangeClosed(1, 5000)
                .mapToObj(item -> ana.machine().async().submit(add("acme", item, 1)))
                .toList()
                .forEach(CompletableFuture::join);
        bo.machine().submit(add("bolt", 1, 1));
        assertThatThrownBy(() -> ana.machine().query(call("Newest", "bolt")))
                .hasMessage("FORBIDDEN: ana is not in bolt");
        assertThatThrownBy(() -> bo.machine().submit(call("Clear", "bolt"))).hasMessageContaining("permission denied");
        assertThatThrownBy(() -> bo.machine().query(call("Newest", "bolt"))).hasMessageContaining("permission denied");
        online(0, "role", "grant-permission", "bolt", "read", "cairn:machine/Other");
        assertThatThrownBy(() -> bo.machine().query(call("Newest", "bolt"))).hasMessageContaining("permission denied");
        online(0, "role", "grant-permission", "bolt", "read", "cairn:machine/Newest");
        assertThat(bo.machine().query(call("Newest", "bolt")).text()).isEqualTo("[1]");
        assertThat(ana.machine().query(call("Newest", "acme")).text())
                .isEqualTo("[5000,4999,4998,4997,4996,4995,4994,4993,4992,4991]");
        assertThat(peer.page("/metrics"))
                .contains(
                        "cairn_machine_call_seconds_count{kind=\"command\",name=\"Add\"} 5001\n",
                        "cairn_machine_rejections_total{kind=\"query\",name=\"Newest\",code=\"FORBIDDEN\"} 1\n",
                        "cairn_machine_counted_total{name=\"items_added\"} 5001\n")
                .doesNotContain("name=\"Clear\"");
    }

    private void awaitArchive(CairnClient root) {
        long since = System.currentTimeMillis();
        Await.until(
                "the archive is up to date",
                () -> root.backups()
                        .schedules()
                        .getFirst()
                        .archiveAge()
                        .filter(age -> age.toMillis() < System.currentTimeMillis() - since - 100)
                        .isPresent());
    }

    private void readThePast() throws IOException {
        List<JsonObject> writes = CliInProcess.output(offline("commands", "--touching=stock/acme #a7", "-w", "json"))
                .lines()
                .map(line -> JsonParser.parseString(line).getAsJsonObject())
                .toList();
        assertThat(writes)
                .extracting(step -> step.get("command").getAsString())
                .isEqualTo(Stream.of(1, 300, 256)
                        .map(count -> "submit " + add("acme", 7, count).text())
                        .toList());
        long first = writes.getFirst().get("index").getAsLong();
        long second = writes.get(1).get("index").getAsLong();
        long wrong = writes.getLast().get("index").getAsLong();
        assertThat(first).isLessThan(second);

        assertThat(read(offline("machine", "keys", "stock/acme #a7", "--at=index:" + (second - 1))))
                .isEqualTo("stock/acme #a7\n1\n");
        assertThat(read(offline("machine", "keys", "stock/acme #a7", "--at=index:" + second)))
                .isEqualTo("stock/acme #a7\n301\n");
        assertThat(read(offline("log", "read", "orders", "--at=index:" + wrong)))
                .isEqualTo("first\n");
        assertThat(CliInProcess.run(
                        1, "machine", "keys", "--offline=" + backups, "--staging=" + directory.resolve("staging")))
                .contains("--run-code");
    }

    private void exportAndImport() throws IOException {
        peer.kill();
        String export = read(
                "machine",
                "keys",
                "--limit=0",
                "-w",
                "json",
                "--offline=" + peer.data(),
                "--run-code",
                "--staging=" + directory.resolve("staging"));
        assertThat(export).hasLineCount(5001);
        peer.start();
        peer.awaitReady();
        assertThat(online(0, "machine", "keys", "--limit=0", "-w", "json")).isEqualTo(export);
        assertThat(peer.page("/metrics")).as("the metrics after a replay").doesNotContain("items_added");

        String file = Files.writeString(directory.resolve("keys.jsonl"), export).toString();
        assertThat(online(1, "machine", "import", file)).contains("already has keys");
        peer = clusters.of(1, directory.resolve("new"), "--bcrypt-cost=4")
                .start()
                .peer(1);
        addUsers();
        online(0, "machine", "import", file);
        online(0, "machine", "import", file, "--resume");
        assertThat(online(0, "machine", "keys", "--limit=0", "-w", "json")).isEqualTo(export);
    }
}
