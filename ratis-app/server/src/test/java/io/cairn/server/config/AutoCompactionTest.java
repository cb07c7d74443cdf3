package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.directory.EtcdOrigin;
import io.cairn.server.space.AutoCompaction;
import io.cairn.server.space.AutoCompaction.Mode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AutoCompactionTest {
    private static AutoCompaction read(String... flags) throws ConfigException {
        return PeerConfigReader.read(flags, Map.of(), warning -> {}).api().autoCompaction();
    }

    private static AutoCompaction periodic(Duration period) {
        return new AutoCompaction(Mode.PERIODIC, period, 0, false);
    }

    private static final AutoCompaction DEFAULT = new AutoCompaction(Mode.PERIODIC, Duration.ofHours(1), 0, true);

    @Test
    void shouldKeepAnHourByDefault() throws Exception {
        assertEquals(DEFAULT, read());
        assertEquals(periodic(Duration.ofHours(24)), read("--auto-compaction-retention=24"));
        assertEquals(periodic(Duration.ofMinutes(90)), read("--auto-compaction-retention=1h30m"));
        assertEquals(
                new AutoCompaction(Mode.REVISION, Duration.ZERO, 1000, false),
                read("--auto-compaction-mode=revision", "--auto-compaction-retention=1000"));
    }

    private static AutoCompaction with(Map<String, String> env) throws ConfigException {
        return PeerConfigReader.read(new String[0], env, warning -> {}).api().autoCompaction();
    }

    @Test
    void shouldKeepAllHistoryWithAConfigurationOfEtcd(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yaml"), "name: a\n");
        assertEquals(Mode.OFF, read("--config-file=" + file).mode());
        assertEquals(Mode.OFF, read("--snapshot-count=10000").mode());
        assertEquals(Mode.OFF, with(Map.of("ETCD_NAME", "a")).mode());

        assertEquals(periodic(Duration.ofHours(2)), read("--config-file=" + file, "--auto-compaction-retention=2h"));
        assertEquals(DEFAULT, with(Map.of("ETCD_BIN", "/opt", "ETCD_SERVICE_HOST", "h")));
    }

    @Test
    void shouldKeepAllHistoryOfDataFromEtcd(@TempDir Path data) throws Exception {
        assertEquals(Mode.PERIODIC, read("--data-dir=" + data).mode());
        EtcdOrigin.mark(data);
        assertEquals(Mode.OFF, read("--data-dir=" + data).mode());
        assertEquals(periodic(Duration.ofHours(2)), read("--data-dir=" + data, "--auto-compaction-retention=2h"));
    }

    @Test
    void shouldBeOffAtZero() throws Exception {
        assertEquals(Mode.OFF, read("--auto-compaction-retention=0").mode());
        assertEquals(Mode.OFF, read("--auto-compaction-retention=0s").mode());
        assertEquals(
                Mode.OFF,
                read("--auto-compaction-mode=revision", "--auto-compaction-retention=0")
                        .mode());
    }

    @Test
    void shouldRejectInvalidValues() {
        for (String[] flags : new String[][] {
            {"--auto-compaction-mode=sometimes"},
            {"--auto-compaction-mode=revision"},
            {"--auto-compaction-retention=-1"},
            {"--auto-compaction-retention=10ms"},
            {"--auto-compaction-retention=soon"}
        }) {
            String message =
                    assertThrows(ConfigException.class, () -> read(flags)).getMessage();
            assertTrue(message.contains("auto-compaction"), message);
        }
    }
}
