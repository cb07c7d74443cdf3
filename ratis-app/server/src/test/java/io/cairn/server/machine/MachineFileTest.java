package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.StartRefusedException;
import io.cairn.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    void shouldSayWhatIsWrongWithAFile() throws IOException {
        assertRefused("there is no such file", directory.resolve("missing.jar"));
        assertRefused("neither a jar", Files.writeString(directory.resolve("text.jar"), "text"));
        assertRefused("has no class that implements", jar(Map.of("readme", new byte[1])));
        assertRefused(
                "line 2: cannot find symbol", Files.writeString(directory.resolve("A.java"), "class A {\nB b; }"));
        assertRefused(
                "creating A failed: java.lang.Error: no",
                Files.writeString(
                        directory.resolve("A.java"),
                        "public class A" + BODY + "public A() { throw new Error(\"no\"); } }"));
    }

    @Test
    void shouldChooseAmongTwoMachinesOnlyByTheServiceFile() throws Exception {
        Map<String, byte[]> files = MachineSource.compile("A.java", "public class A" + BODY + "} class B" + BODY + "}");
        assertRefused("it has several: A, B", jar(files));

        files.put(
                "META-INF/services/" + StateMachine.class.getName(),
                Bytes.utf8("A").toByteArray());

        assertEquals("A", MachineFile.load(jar(files)).id().name());
    }
}
