package io.cairn.chaos.fault;

import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.DataChecks;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Flips a bit in the oldest table of a running peer. A full check must detect the corruption, and the peer must repair
 * its store without exiting.
 *
 * @param inRows whether to corrupt a block of rows, which a compaction may read before the full check does. Otherwise
 *     the fault corrupts the table's properties. Once the table is open, only a full check reads those.
 */
record BitRot(boolean inRows) implements Fault {
    /**
     * The maximum number of attempts to corrupt a table. An attempt has no effect if the store deletes the table before
     * anything has read it.
     */
    private static final int FLIPS_MAX = 5;

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /** The first name in a table's block of properties. */
    private static final String PROPERTIES = "rocksdb.block.based.table";

    /** A lower bound on the size of a table's first block and of its properties block. */
    private static final int BLOCK_BYTES_MIN = 24;

    @Override
    public boolean mayLoseData() {
        return true;
    }

    @Override
    public void inject(FaultContext context) {
        ClusterUnderTest cluster = context.cluster();
        // A peer repairs itself only once per day.
        PeerUnderTest victim = context.oneOf(cluster.peers().stream()
                .filter(peer -> !peer.hasLogged(DataChecks.REPAIR))
                .toList());
        context.allowExit(victim);
        List<Integer> exits = victim.exits();
        if (!isFound(context, victim)) {
            context.violations().accept("repair: " + victim.name() + " passed a full check with a flipped bit");
            return;
        }
        context.log("found by " + (victim.hasLogged("the full check found") ? "the full check" : "another read"));
        new DataChecks(cluster).awaitComplete();
        if (!victim.exits().equals(exits)) {
            context.violations().accept("repair: " + victim.name() + " exited instead of repairing itself");
        }
        context.log(victim.name() + " is repaired, and all peers are equal again");
    }

    private boolean isFound(FaultContext context, PeerUnderTest victim) {
        DataChecks checks = new DataChecks(context.cluster());
        PeerUnderTest other = context.oneOf(context.cluster().others(victim));
        for (int flips = 0; flips < FLIPS_MAX; flips++) {
            // The snapshot ensures that a table exists.
            Await.response(
                    "a snapshot",
                    () -> victim.client()
                            .admin(SNAPSHOT_TIMEOUT)
                            .createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
            Path table;
            try {
                table = flip(victim, context);
            } catch (NoSuchFileException compacted) {
                continue;
            }
            if (!checks.run(other).getComplete() || victim.hasLogged(DataChecks.REPAIR)) {
                Await.until(
                        victim.name() + " repairs itself",
                        () -> victim.hasLogged(DataChecks.REPAIR) || !Files.exists(table));
            }
            if (victim.hasLogged(DataChecks.REPAIR)) {
                return true;
            }
            if (Files.exists(table)) {
                return false;
            }
        }
        throw new IllegalStateException("the store deleted each corrupt table before a check reached it");
    }

    /**
     * Flips a bit in the oldest table and returns that table. Like real bit rot, it leaves the modification time
     * unchanged.
     */
    private Path flip(PeerUnderTest victim, FaultContext context) throws NoSuchFileException {
        Random random = context.random();
        try {
            Path table = oldestTable(victim);
            FileTime modified = Files.getLastModifiedTime(table);
            String contents = Files.readString(table, StandardCharsets.ISO_8859_1);
            // A blob file has no properties, and begins with its header.
            int start = inRows ? 0 : Math.max(0, contents.lastIndexOf(PROPERTIES));
            int offset = start + random.nextInt(BLOCK_BYTES_MIN);
            byte[] flipped = {(byte) (contents.charAt(offset) ^ 1 << random.nextInt(Byte.SIZE))};
            try (FileChannel file = FileChannel.open(table, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.wrap(flipped), offset);
            }
            Files.setLastModifiedTime(table, modified);
            context.log("flipped a bit of byte " + offset + " of " + table);
            return table;
        } catch (NoSuchFileException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path oldestTable(PeerUnderTest victim) throws IOException {
        Path store = victim.data().resolve("store");
        Path live = store.resolve(
                "live-" + Files.readString(store.resolve("GENERATION")).strip());
        try (Stream<Path> files = Files.list(live)) {
            return files.filter(file -> file.toString().matches(".*\\.(sst|blob)"))
                    .min(Comparator.naturalOrder())
                    .orElseThrow(() -> new NoSuchFileException(live + " has no table"));
        }
    }
}
