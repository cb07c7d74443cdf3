package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.directory.PersistedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The peer n1 has its data inside the release cairn-a, and is started from the release cairn-b. */
final class ReleaseDataTest {
    @TempDir
    Path opt;

    private Path earlier;
    private Path release;

    @BeforeEach
    void unpack() throws IOException {
        earlier = Files.createDirectories(opt.resolve("cairn-a/data/n1"));
        release = opt.resolve("cairn-b");
        Files.createDirectories(release.resolve("lib"));
        Files.createFile(Files.createDirectories(release.resolve("scripts")).resolve("start-peer.sh"));
    }

    private Path dataDirectory(String... flags) throws ConfigException {
        Map<String, String> env = Map.of("CAIRN_DATA", release.resolve("data").toString());
        return PeerConfigReader.read(flags, env, warning -> {}, this::identity)
                .consensus()
                .dataDir();
    }

    private Optional<PersistedSettings> identity(Path directory) {
        return Optional.of(new PersistedSettings("n1", "cairn", "127.0.0.1:2380"))
                .filter(member -> directory.equals(earlier));
    }

    private void assertRejected(String... flags) {
        String why = String.valueOf(
                assertThrows(ConfigException.class, () -> dataDirectory(flags)).getMessage());
        assertTrue(why.contains("--data-dir=" + earlier), why);
    }

    @Test
    void shouldNotStartEmptyNextToTheDataOfAnotherRelease() {
        assertRejected();
        assertRejected("--data-dir=" + release.resolve("data/n1"));
    }

    @Test
    void shouldStartOnTheEarlierData() throws ConfigException {
        assertEquals(earlier, dataDirectory("--data-dir=" + earlier));
    }

    @Test
    void shouldStartEmptyInADirectoryThatTheOperatorChose() throws Exception {
        assertEquals(release.resolve("data/n2"), dataDirectory("--name=n2"));
        assertEquals(opt.resolve("other/data/n1"), dataDirectory("--data-dir=" + opt.resolve("other/data/n1")));
        assertEquals(Files.createDirectories(release.resolve("data/n1")), dataDirectory());
    }

    @Test
    void shouldLetTheLocalClustersOfTwoCheckoutsCoexist() throws Exception {
        Files.delete(release.resolve("lib"));
        assertRejected();
        assertEquals(release.resolve("data/n1"), dataDirectory("--data-dir=" + release.resolve("data/n1")));
    }
}
