package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.KeyValue;
import io.cairn.common.Bytes;
import io.cairn.embedded.examples.Counter;
import io.cairn.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CairnClusterIT {
    private static String value(CairnClient client, String key) {
        return client.kv().get(key).map(KeyValue::value).orElseThrow().text();
    }

    @Test
    void shouldServeWithoutOnePeerAndLetItRejoin() throws Exception {
        long began = System.nanoTime();
        try (CairnCluster cluster = CairnCluster.start(3)) {
            System.out.println("a cluster of three was ready after "
                    + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
            cluster.client().kv().put("greeting", "hello");
            String leader = cluster.leader();
            cluster.stop(leader);
            cluster.client().kv().put("greeting", "hello again");
            cluster.wipe(leader);
            cluster.start(leader);
            try (CairnClient only =
                    CairnClient.connect(cluster.peer(leader).endpoints().get(0))) {
                assertEquals("hello again", value(only, "greeting"));
            }
            assertThrows(IllegalArgumentException.class, () -> cluster.start(leader));
            assertThrows(IllegalArgumentException.class, () -> cluster.stop("n9"));
            assertThrows(IllegalStateException.class, () -> cluster.wipe(leader));
            assertThrows(IllegalArgumentException.class, () -> cluster.wipe(""), "all of them");
        }
    }

    @Test
    void shouldApplyEachCommandOnceAcrossLeaderChanges() throws Exception {
        try (CairnCluster cluster =
                CairnCluster.builder().peers(3).stateMachine(new Counter()).start()) {
            int sum = 0;
            for (int round = 0; round < 3; round++) {
                String leader = cluster.leader();
                cluster.stop(leader);
                for (int i = 0; i < 100; i++) {
                    sum++;
                    assertEquals(
                            String.valueOf(sum),
                            cluster.submit(Bytes.utf8("1"))
                                    .get(60, TimeUnit.SECONDS)
                                    .text());
                }
                cluster.start(leader);
            }
            for (String name : cluster.running()) {
                Bytes nothing = cluster.peer(name).submit(Bytes.utf8("0")).get(60, TimeUnit.SECONDS);
                assertEquals("300", nothing.text(), name);
            }
        }
    }

    @Test
    void shouldRunTheExampleOfTheDocs() throws Exception {
        PrintStream console = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
        try {
            Counter.main(new String[0]);
        } finally {
            System.setOut(console);
        }
        List<String> lines = printed.toString(StandardCharsets.UTF_8).lines().toList();
        assertTrue(lines.contains("counted to 42"), lines::toString);
    }

    @Test
    void shouldShowTheCounterInTheDocsAsItIs() throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/cairn/embedded/examples/Counter.java"));
        assertTrue(Files.readString(Path.of("../../docs/guides/embedded.md"))
                .contains(source.substring(source.indexOf("public final class"))));
    }

    @Test
    void shouldWriteInANewSessionOnceItsClientIsAUser() {
        List<String> puts = new CopyOnWriteArrayList<>();
        try (CairnCluster cluster = CairnCluster.start(1);
                CairnClient root = CairnClient.builder(cluster.endpoints())
                        .user("root", "secret")
                        .requestTimeout(Await.LONG)
                        .observer((method, outcome, took) -> {
                            if (method.equals("KV/Put")) {
                                puts.add(outcome);
                            }
                        })
                        .build()) {
            root.kv().put("k", "nobody's");
            root.auth().addUser("root", "secret");
            root.auth().grantRole("root", "root");
            root.auth().enable();
            root.kv().put("k", "root's");
            assertEquals(List.of("OK", "INVALID_ARGUMENT", "ABORTED", "OK"), puts);
            assertThrows(CairnException.class, () -> cluster.client().kv().put("k", "nobody's"));
            assertEquals(2, root.kv().get("k").orElseThrow().version());
        }
    }

    @Test
    void shouldKeepItsFilesInTheGivenDirectory(@TempDir Path directory) {
        CairnCluster.Builder builder = CairnCluster.builder().peers(3).dataDirectory(directory);
        try (CairnCluster cluster = builder.start();
                CairnCluster other = CairnCluster.start(1)) {
            cluster.client().kv().put("k", "kept");
            assertTrue(other.client().kv().get("k").isEmpty(), "another cluster");
        }
        assertTrue(Files.isDirectory(directory.resolve("n1")));
        try (CairnCluster again = builder.start()) {
            assertEquals("kept", value(again.client(), "k"));
        }
        IllegalStateException fewer =
                assertThrows(IllegalStateException.class, () -> builder.peers(1).start());
        assertTrue(String.valueOf(fewer.getMessage()).contains("[n1, n2, n3]"), fewer.getMessage());
    }

    @Test
    void shouldRejectInvalidArguments(@TempDir Path directory) throws Exception {
        IllegalArgumentException wrong = assertThrows(
                IllegalArgumentException.class,
                () -> CairnCluster.builder().setting("election-timeout", "soon").start());
        assertTrue(String.valueOf(wrong.getMessage()).contains("election-timeout"), wrong.getMessage());
        try (CairnCluster cluster = CairnCluster.start(1)) {
            String taken = "http://" + cluster.endpoints().get(0);
            IllegalStateException refused = assertThrows(
                    IllegalStateException.class,
                    () -> CairnPeer.builder("n1", directory)
                            .setting("listen-client-urls", taken)
                            .start());
            assertTrue(String.valueOf(refused.getMessage()).contains("cannot listen on"), refused.getMessage());
        }
    }
}
