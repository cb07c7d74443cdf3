package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.KeyValue;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    private List<String> export(String prefix, Optional<PointInTime> point) throws IOException {
        Path out = folder.resolve("keys");
        new KeyExport(new Staging(folder.resolve("staging")), ReplayMachine.NONE, ToolListener.NONE)
                .write(backup.toString(), point, prefix, out);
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
        assertEquals(List.of("key1", "key10", "key11"), export("key1", Optional.of(new PointInTime.Revision(13))));
        assertEquals(SampleBackup.KEYS, export("", Optional.empty()).size());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "52 | revision 52 is not in the backup, which has 1 to 51",
                "2026-12-24T12:00:00Z | in the backup, no revision is known for 2026-12-24T12:00:00Z"
            })
    void shouldRejectAPointInTimeThatTheBackupLacks(String point, String reason) {
        String message = assertThrows(
                        ToolException.class, () -> export("", Optional.of(PointInTime.parse(point, Clock.systemUTC()))))
                .getMessage();

        assertTrue(message.startsWith(reason), message);
    }
}
