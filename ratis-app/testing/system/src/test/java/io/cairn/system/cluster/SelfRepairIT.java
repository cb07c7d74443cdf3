package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.offline.Inspection;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** A peer has silently lost a key: its files have valid checksums, and it applies the next put of that key differently. */
@Tag("storage")
class SelfRepairIT {
    private static final int REFUSED = 2;
    private static final int FAULT = 3;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private PeerProcess victim;

    @BeforeEach
    void repairOnce() throws RocksDBException, IOException {
        cluster = clusters.of(3, directory).start();
        victim = cluster.others(cluster.awaitLeader()).get(0);
        diverge("first");
        awaitRepaired("first", 1);
    }

    @Test
    void shouldRecoverAutomaticallyAndKeepTheEvidence() throws IOException {
        assertTrue(Files.readString(evidence().resolve("reason")).contains("a majority had other data"));
        assertTrue(Files.isDirectory(Inspection.live(evidence())));
        assertTrue(Pattern.compile("(?m)^cairn_repair_age_seconds \\d")
                .matcher(victim.page("/metrics"))
                .find());
        assertEquals(List.of(), victim.client().alarms());
        cluster.others(victim).forEach(peer -> assertFalse(peer.logged().contains("repairing"), peer::tail));
        victim.terminate();
        assertEquals(0, victim.exitCode(Await.LONG));
    }

    /** OpenedStateTest has a faster version of this test. */
    @Test
    @Tag("slow")
    void shouldNotRepairAgainUntilTheEvidenceIsRemoved() throws RocksDBException, IOException {
        diverge("second");
        assertEquals(FAULT, victim.exitCode(Await.LONG));
        assertTrue(victim.errors().contains("only once a day"), victim::errors);
        victim.start();
        assertEquals(REFUSED, victim.exitCode(Await.LONG));

        Directories.delete(evidence());
        victim.start();

        awaitRepaired("second", 2);
    }

    private Path evidence() {
        return victim.data().resolve("evidence");
    }

    private void diverge(String key) throws RocksDBException, IOException {
        victim.client().put(key, "1");
        victim.terminate();
        assertEquals(0, victim.exitCode(Await.LONG));
        lose(key);
        victim.start();
        victim.awaitReady();
        cluster.others(victim).get(0).client().put(key, "2");
    }

    private void awaitRepaired(String key, int repairs) {
        Await.until(
                () -> "it is repaired\n" + victim.tail(),
                Await.LONG,
                () -> victim.logged()
                                .lines()
                                .filter(line -> line.contains("the store was repaired"))
                                .count()
                        == repairs);
        victim.awaitReady();
        assertEquals(2, victim.client().get(key).getVersion());
        cluster.assertSameState();
    }

    private void lose(String key) throws RocksDBException, IOException {
        RocksDB.loadLibrary();
        String live = Inspection.live(victim.data().resolve("store")).toString();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options listing = new Options();
                DBOptions options = new DBOptions();
                RocksDB rocks = RocksDB.open(
                        options,
                        live,
                        RocksDB.listColumnFamilies(listing, live).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        handles);
                WriteOptions write = new WriteOptions().setDisableWAL(true)) {
            for (ColumnFamilyHandle family : handles) {
                if (Arrays.equals(family.getName(), "latest".getBytes(StandardCharsets.UTF_8))) {
                    rocks.delete(family, write, key.getBytes(StandardCharsets.UTF_8));
                }
            }
        }
    }
}
