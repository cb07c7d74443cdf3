package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.DelayedCalls;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.chaos.fault.DiskFault.PowerLoss;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The victims lose power while they sync large entries, and their disks have stored the pages in arbitrary order. The
 * unsynced pages are found by comparing the open segment before and after a real loss of unsynced data. The fault
 * therefore cannot corrupt anything that a peer has acknowledged.
 *
 * @param pageBytes the unit that the disks write atomically
 */
record TornPages(int pageBytes) implements Impairment {
    /** The delay of each sync. It is long enough that a peer is nearly always in the middle of a sync. */
    private static final Duration SYNC_DELAY = Duration.ofMillis(800);

    /**
     * The minimum time for which the victims write before they are killed. It allows for a few syncs, after which every
     * entry holds large writes.
     */
    private static final Duration WRITING = SYNC_DELAY.multipliedBy(3);

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(200);

    /**
     * Roughly one in this many unsynced pages is lost at most. For example, of 20 unsynced pages, between 1 and 6 are
     * lost. Most tears therefore leave data on both sides of a lost page.
     */
    private static final int LOST_ONE_IN = 4;

    @Override
    public Set<Need> needs() {
        return Set.of(Need.DISKS, Need.STRACE);
    }

    @Override
    public Set<String> findings() {
        return Set.of();
    }

    @Override
    public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
        killDuringSyncs(context, victims);
        try {
            Map<Path, byte[]> written = openSegments(victims);
            PowerLoss.inject(victims);
            for (Map.Entry<Path, byte[]> segment : written.entrySet()) {
                storeOutOfOrder(context, segment.getKey(), segment.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        victims.forEach(PeerUnderTest::start);
        // The time that a JVM takes to start does not count against the cluster.
        for (PeerUnderTest victim : victims) {
            Await.until(
                    victim.name() + " opens its client port or exits",
                    ClusterUnderTest.READY_TIMEOUT,
                    () -> !victim.alive() || victim.status().isPresent());
        }
    }

    /** Kills the victims in the middle of a sync. The data that they have written stays in the page cache. */
    private static void killDuringSyncs(FaultContext context, List<PeerUnderTest> victims) {
        PeerUnderTest leader = context.cluster().awaitLeader();
        List<DelayedCalls> delays = new ArrayList<>();
        try (Scheduler writer = new PooledScheduler("large-writes")) {
            victims.forEach(victim -> delays.add(DelayedCalls.slowSyncs(victim, SYNC_DELAY)));
            writer.every(WRITE_INTERVAL, () -> LogFiller.sendPages(leader));
            Await.pause(WRITING.plusMillis(context.random().nextLong(SYNC_DELAY.toMillis())));
            PeerUnderTest.killAtOnce(victims);
        } finally {
            delays.forEach(DelayedCalls::close);
        }
    }

    private static Map<Path, byte[]> openSegments(List<PeerUnderTest> victims) throws IOException {
        Map<Path, byte[]> contents = new LinkedHashMap<>();
        for (PeerUnderTest victim : victims) {
            for (Path segment :
                    new RaftLogDirectory(victim).openSegment().stream().toList()) {
                contents.put(segment, Files.readAllBytes(segment));
            }
        }
        return contents;
    }

    private void storeOutOfOrder(FaultContext context, Path segment, byte[] written) throws IOException {
        if (Files.exists(segment)) {
            byte[] stored = Files.readAllBytes(segment);
            List<Integer> unsynced = unsyncedPages(written, stored);
            List<Integer> lost = storeAllButSome(written, stored, context.random());
            Files.write(segment, stored);
            context.log("of " + unsynced.size() + " unsynced pages of " + segment + ", those at " + lost + " are lost");
        }
    }

    /**
     * Copies most of the differing pages from {@code written} to {@code stored}.
     *
     * @return the offsets of the pages that were not copied. There is at least one, unless no page differs.
     */
    List<Integer> storeAllButSome(byte[] written, byte[] stored, Random random) {
        List<Integer> pages = unsyncedPages(written, stored);
        Collections.shuffle(pages, random);
        int lost = Math.min(pages.size(), 1 + random.nextInt(1 + pages.size() / LOST_ONE_IN));
        for (int offset : pages.subList(lost, pages.size())) {
            System.arraycopy(written, offset, stored, offset, pageEnd(offset, written, stored) - offset);
        }
        return pages.subList(0, lost).stream().sorted().toList();
    }

    private List<Integer> unsyncedPages(byte[] written, byte[] stored) {
        List<Integer> offsets = new ArrayList<>();
        for (int offset = 0; offset < Math.min(written.length, stored.length); offset += pageBytes) {
            int end = pageEnd(offset, written, stored);
            if (!Arrays.equals(written, offset, end, stored, offset, end)) {
                offsets.add(offset);
            }
        }
        return offsets;
    }

    private int pageEnd(int offset, byte[] written, byte[] stored) {
        return Math.min(offset + pageBytes, Math.min(written.length, stored.length));
    }
}
