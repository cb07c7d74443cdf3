package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.StartRefusedException;
import io.cairn.json.TypedJsonMachine;
import io.cairn.protocol.MachineReport;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.model.MachineFailure;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class MachineFileTest {
    private static final String BODY =
            " implements io.cairn.statemachine.StateMachine { public io.cairn.common.Bytes apply("
                    + "io.cairn.common.Bytes c, io.cairn.statemachine.Transaction t) { return c; } ";

    @TempDir
    Path directory;

    private static void assertRefused(String reason, Path file) {
        String line = String.valueOf(assertThrows(StartRefusedException.class, () -> MachineFile.load(file))
                .getMessage());
        assertTrue(
                line.contains(reason)
                        && line.contains(file.toString())
                        && line.lines().count() == 1,
                line);
    }

    private Path jar(Map<String, byte[]> files) throws IOException {
        Path jar = directory.resolve("machine.jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                out.putNextEntry(new ZipEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
        return jar;
    }

    @Test
    void shouldReportWhatIsWrongWithAFile() throws IOException {
        assertRefused("there is no such file", directory.resolve("missing.jar"));
        assertRefused("neither a jar", Files.writeString(directory.resolve("text.jar"), "text"));
        assertRefused("has no class that implements", jar(Map.of("readme", new byte[1])));
        assertRefused(
                "line 2: cannot find symbol", Files.writeString(directory.resolve("A.java"), "class A {\nB b; }"));
        assertRefused(
                "creating A failed: java.lang.Error: no, at A.<init>(A.java:1)",
                Files.writeString(
                        directory.resolve("A.java"),
                        "public class A" + BODY + "public A() { throw new Error(\"no\"); } }"));
    }

    @Test
    void shouldChooseAmongTwoStateMachinesOnlyByTheServiceFile() throws Exception {
        Map<String, byte[]> files = MachineSource.compile("A.java", "public class A" + BODY + "} class B" + BODY + "}");
        assertRefused("it has several state machines: A, B", jar(files));

        files.put(
                "META-INF/services/" + StateMachine.class.getName(),
                Bytes.utf8("A").toByteArray());

        assertEquals("A", MachineFile.load(jar(files)).code().name());
    }

    @Test
    void shouldCompileForTheOldestReleaseOfAMember() throws IOException {
        Map<String, byte[]> files = MachineSource.compile("A.java", "class A { void m() { IO.println(); } }");
        assertEquals(new JavaRelease(25), JavaRelease.of(new MachineJar(new TreeMap<>(files))));
    }

    @Test
    void shouldRejectCodeThatIsTooNewForAMember() {
        JavaRelease needed = new JavaRelease(21);
        needed.requireOn(Map.of(1L, onJava(25), 2L, onJava(21)), id -> "n" + id);

        MachineStateException rejected = assertThrows(
                MachineStateException.class, () -> needed.requireOn(Map.of(2L, onJava(17)), id -> "n" + id));
        assertTrue(rejected.getMessage().contains("the code needs Java 21, but n2 runs Java 17"), rejected::toString);
    }

    private static MachineReport onJava(int release) {
        return MachineReport.newBuilder().setJavaRelease(release).build();
    }

    private MachineFile load(String source) throws Exception {
        return MachineFile.load(Files.writeString(
                directory.resolve("A.java"), "import io.cairn.common.*; import io.cairn.statemachine.*; " + source));
    }

    @Test
    void shouldKeepAJarThatRunsWithoutThePeersJackson() throws Exception {
        MachineFile bank = MachineFile.load(Path.of("../../conf/examples/Bank.java"));

        StateMachine kept = new CodeCache(null).get(bank.code(), bank::packed);

        assertNotSame(TypedJsonMachine.class, kept.getClass().getSuperclass());
        assertEquals(
                TypedJsonMachine.class.getName(),
                kept.getClass().getSuperclass().getName());
        assertThrows(Rejection.class, () -> kept.query(Bytes.utf8("{\"acount\": 1}"), null));
    }

    @Test
    void shouldPackTheSameJarFromTheSameFile() throws Exception {
        String source = "public class A" + BODY + "}";
        assertEquals(load(source).code(), load(source).code());
    }

    @Test
    void shouldRejectAJarWithAnotherDigest() throws Exception {
        MachineFile one = load("public class A" + BODY + "}");
        MachineFile other = load("public class A" + BODY + "int field; }");
        assertThrows(MachineFailure.class, () -> new CodeCache(null).get(one.code(), other::packed));
    }

    @Test
    void shouldCreateTheStateMachineWithItsOwnContextClassLoader() throws Exception {
        MachineFile file = load("public class A" + BODY
                + "final boolean own = Thread.currentThread().getContextClassLoader() == A.class.getClassLoader();"
                + " public String name() { return \"\" + own; } }");
        assertEquals("true", file.code().name());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while (true) {}",
                "while (true) { try { spin(99); } catch (Exception e) {} }",
                "return spin(99);"
            })
    void shouldTerminateCodeThatIsCancelled(String endless) throws Exception {
        StateMachine machine =
                load("public class A implements StateMachine { Bytes spin(int n) { return n == 0 ? null : spin(n - 1)"
                                + " == null ? spin(n - 1) : null; } public Bytes apply(Bytes c, Transaction t)"
                                + " { " + endless + " } }")
                        .instance();
        CompletableFuture<Thread> thread = new CompletableFuture<>();

        assertThrows(
                TimeoutException.class,
                () -> MachineThread.call(
                        () -> {
                            thread.complete(Thread.currentThread());
                            return machine.apply(Bytes.EMPTY, null);
                        },
                        Duration.ofMillis(50)));

        Await.termination(Await.result(thread));
    }

    @Test
    void shouldAddNothingToAnotherVersionOfTheJsonLibrary() throws Exception {
        byte[] own = {1};
        Map<String, byte[]> files = JsonLibrary.addedTo(Map.of(
                "A.class", Bytes.utf8("io/cairn/json/JsonCodec").toByteArray(), "io/cairn/json/JsonCodec.class", own));

        assertEquals(
                List.of("io/cairn/json/JsonCodec.class"),
                files.keySet().stream()
                        .filter(path -> path.startsWith("io/cairn/json/"))
                        .toList());
        assertTrue(files.containsKey("tools/jackson/core/JsonParser.class"));
    }

    @Test
    void shouldRejectAJarThatIsTooLargeOnlyWithTheLibrariesThatAPeerAdds() throws Exception {
        Map<String, byte[]> files =
                MachineSource.compile("A.java", "public class A" + BODY + "io.cairn.json.RecordCodec<String> codec; }");
        files.put("libraries", new byte[MachineJar.BYTES_MAX - (1 << 20)]);
        assertRefused("with the libraries that a peer adds, it has more than 32 MiB", jar(files));
    }

    /** If the allocation failed in the JVM itself, the peer would exit. */
    @Test
    void shouldRejectAnAllocationThatDoesNotFitBeforeTheJvmDoes() throws Exception {
        List<String> allocations = List.of(
                "new long[n]",
                "new String[n]",
                "new long[1000][n]",
                "new java.util.ArrayList<String>(n)",
                "new java.util.HashMap<String, String>(n, 0.5f)",
                "new java.util.PriorityQueue<String>(n, null)",
                "java.util.Arrays.copyOf(new long[0], n)",
                "\"sixteen letters \".repeat(n)");
        String cases = IntStream.range(0, allocations.size())
                .mapToObj(i -> "case " + i + " -> " + allocations.get(i) + ";")
                .collect(Collectors.joining());
        StateMachine machine = load("public class A" + BODY
                        + "public Bytes query(Bytes q, Keys k) { String[] w = q.text().split(\" \"); int n ="
                        + " Integer.parseInt(w[1]); Object o = switch (Integer.parseInt(w[0])) { " + cases
                        + " default -> null; }; return q; } }")
                .instance();

        for (int i = 0; i < allocations.size(); i++) {
            machine.query(Bytes.utf8(i + " 10"), null);
            Bytes huge = Bytes.utf8(i + " 2000000000");
            String message = assertThrows(OutOfMemoryError.class, () -> machine.query(huge, null))
                    .getMessage();
            assertTrue(message.endsWith("does not fit into the heap"), allocations.get(i) + ": " + message);
        }
    }

    @Test
    void shouldCancelAStreamThatRunsOnlyCodeOfTheJdk() throws Exception {
        StateMachine machine = load("public class A" + BODY
                        + "public Bytes query(Bytes q, Keys k) { java.util.stream.IntStream numbers = java.util.stream.IntStream.range(0, 3); k.get(q); numbers.sum(); return q; } }")
                .instance();
        Keys cancelling = (Keys) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Keys.class}, (proxy, method, arguments) -> {
                    ((MachineThread) Thread.currentThread()).cancel();
                    return null;
                });

        ExecutionException failure = assertThrows(
                ExecutionException.class,
                () -> MachineThread.call(() -> machine.query(Bytes.EMPTY, cancelling), MachineJar.LOAD_TIMEOUT));
        assertEquals("Cancelled", failure.getCause().getClass().getSimpleName());
    }

    @Test
    void shouldAcceptAByteOrderMarkAndNameTheLineOfAnotherEncoding() throws Exception {
        String source =
                "import io.cairn.common.*; import io.cairn.statemachine.*;\r\n// ung\u00fcltig\r\npublic class A" + BODY
                        + "}";
        Path file = directory.resolve("A.java");

        assertEquals(
                "A",
                MachineFile.load(Files.writeString(file, "\uFEFF" + source))
                        .code()
                        .name());
        Files.writeString(file, source, StandardCharsets.ISO_8859_1);
        assertTrue(assertThrows(StartRefusedException.class, () -> MachineFile.load(file))
                .getMessage()
                .contains("line 2 of " + file));
    }
}
