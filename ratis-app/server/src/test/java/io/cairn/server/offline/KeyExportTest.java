package io.cairn.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyExportTest {
    @TempDir
    Path folder;

    private Path backup;

    @BeforeEach
    void make() throws IOException {
        backup = SampleBackup.make(folder);
    }

    private List<String> export(String prefix, String moment) throws IOException, OfflineException {
        Path out = folder.resolve("keys");
        String hex = HexFormat.of().formatHex(prefix.getBytes(StandardCharsets.UTF_8));
        SampleBackup.run("keys", "--path=" + backup, "--prefix=" + hex, "--out=" + out, moment);
        List<String> keys = new ArrayList<>();
        try (InputStream in = Files.newInputStream(out)) {
            for (KeyValue kv = KeyValue.parseDelimitedFrom(in); kv != null; kv = KeyValue.parseDelimitedFrom(in)) {
                keys.add(kv.getKey().toStringUtf8());
            }
        }
        return keys;
    }

    @Test
    void shouldWriteAPrefixAtARevision() throws Exception {
        assertEquals(List.of("key1", "key10", "key11"), export("key1", "--revision=13"));
        assertEquals(SampleBackup.KEYS, export("", "").size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--revision=52 | revision 52 is not in the backup, which has 1 to 51",
                "--time=2026-12-24T12:00:00Z | in the backup, no revision is known for 2026-12-24T12:00:00Z"
            })
    void shouldRefuseAMomentThatTheBackupLacks(String moment, String reason) {
        String message =
                assertThrows(OfflineException.class, () -> export("", moment)).getMessage();

        assertTrue(message.startsWith(reason), message);
    }
}
