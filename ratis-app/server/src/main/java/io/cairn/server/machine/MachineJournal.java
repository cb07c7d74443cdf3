package io.cairn.server.machine;

import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records facts about the state machine's calls that must survive when a crash rolls the store back. The files are in
 * the directory {@link DataDirectory#MACHINE}. A peer has <em>passed</em> an entry once all of the entry's state
 * machine calls have returned on that peer. Thread-safe.
 *
 * <pre>
 * progress   the last entry that was passed, the later entry that has begun, and how often a process began it
 * effects    for each entry, in a ring: the checksum of an embedded state machine's changes, before and after
 * stalls     the entry in which a call has stalled, and the entries that were skipped, each with its reason
 * </pre>
 */
public final class MachineJournal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineJournal.class);

    /**
     * The number of entries whose effects are kept, which takes up to 20 MiB. A peer replays fewer entries than this,
     * unless it has over 4 GiB of memory and a correspondingly large Raft log.
     */
    private static final int EFFECTS_KEPT = 1 << 20;

    private static final String STALLED = "stalled ";

    /** A call that did not return. */
    record Stall(long index, String reason) {
        static final Stall NONE = new Stall(0, "");

        Stall {
            reason = reason.replaceAll("[^ -~]", "?");
        }

        static Stall parse(String line) {
            String[] parts = line.split(" ", 2);
            return new Stall(Long.parseLong(parts[0]), parts[1]);
        }

        @Override
        public String toString() {
            return index + " " + reason;
        }
    }

    private final Path directory;
    private final SlotFile progress;
    private final SlotFile effects;
    private final ConcurrentNavigableMap<Long, String> skipped = new ConcurrentSkipListMap<>();
    private volatile Stall stall = Stall.NONE;
    private volatile long passed;
    private long begun;

    /** The last entry that may have effects in the journal. Later entries run for the first time, and need no lookup. */
    private volatile long lastRun;

    private long deaths;

    /** Reads the journal in a data directory. Nothing is created or changed until something is recorded. */
    public MachineJournal(Path dataDirectory) throws IOException {
        directory = dataDirectory.resolve(DataDirectory.MACHINE);
        readStalls();
        progress = new SlotFile(directory.resolve("progress"), 3);
        effects = new SlotFile(effectsFile(), 2);
        long[] stored = progress.read(0);
        passed = stored[0];
        begun = stored[1];
        deaths = stored[2];
        lastRun = Math.max(passed, begun);
    }

    private Path stallsFile() {
        return directory.resolve("stalls");
    }

    private void readStalls() throws IOException {
        Path file = stallsFile();
        try {
            if (Files.exists(file)) {
                List<String> lines = CheckedText.decode(file.toString(), Files.readAllBytes(file), STALLED);
                stall = Stall.parse(lines.get(0));
                lines.stream().skip(1).map(Stall::parse).forEach(old -> skipped.put(old.index(), old.reason()));
            }
        } catch (CorruptSnapshotException corrupt) {
            LOG.warn(
                    "{} is corrupt and is ignored; this peer will query the other members again if a call stalls",
                    file);
        }
    }

    /**
     * Returns the index of the last entry whose calls have all returned on this peer. A client may have received their
     * results.
     */
    public long passed() {
        return passed;
    }

    /**
     * Returns how often this peer's process has died while running this entry, if the peer has not passed the entry.
     */
    long deaths(long index) {
        return index == begun ? deaths : 0;
    }

    /**
     * Records that the entry is about to run. If the process exits before {@link #ended} is called, it counts as having
     * died in the entry. Call this method on the apply thread.
     */
    void begins(long index) {
        if (index > passed) {
            deaths = deaths(index);
            begun = index;
            progress.write(0, passed, begun, deaths + 1);
        }
    }

    /** Records that the entry has finished, with or without a result. Call this method on the apply thread. */
    void ended(long index, boolean hasResult) {
        if (index > passed) {
            passed = hasResult ? index : passed;
            progress.write(0, passed, begun, deaths);
        }
    }

    /** Returns whether the entry has run on the same data before, and made different changes then. */
    public boolean contradicts(long index, EntryAttempt.Effects now) {
        if (index > lastRun) {
            return false;
        }
        long[] earlier = effects.read(index % EFFECTS_KEPT);
        return earlier[0] == index
                && (int) (earlier[1] >> Integer.SIZE) == now.before()
                && (int) earlier[1] != now.after();
    }

    void record(long index, EntryAttempt.Effects now) {
        lastRun = Math.max(lastRun, index);
        effects.write(
                index % EFFECTS_KEPT, index, (long) now.before() << Integer.SIZE | Integer.toUnsignedLong(now.after()));
    }

    /** Returns the file that {@link #contradicts} reads. */
    Path effectsFile() {
        return directory.resolve("effects");
    }

    /**
     * Returns the recorded stall, or {@link Stall#NONE} if there is none. After it has recorded a stall, this peer may
     * pass the stalled entry only in agreement with the other members.
     */
    Stall stall() {
        return stall;
    }

    /** Records the current stall. The record is durable when this method returns. */
    synchronized void stalled(Stall next) throws IOException {
        writeStalls(next, skipped);
        stall = next;
    }

    /** Returns the reason why the entry is skipped, or null if it is not skipped. */
    public @Nullable String skipReason(long index) {
        return skipped.get(index);
    }

    Set<Long> skipped() {
        return skipped.keySet();
    }

    /**
     * Records durably that the entry is skipped, if this peer is still stalled in it. Returns whether the entry is
     * skipped.
     */
    synchronized boolean skip(long index) throws IOException {
        if (stall.index() == index) {
            NavigableMap<Long, String> next = new TreeMap<>(skipped);
            next.put(index, stall.reason());
            if (next.size() > MachineState.SKIPPED_MAX) {
                next.pollFirstEntry();
            }
            // Other members act on a skip as soon as this peer reports it, so it must be durable first.
            writeStalls(Stall.NONE, next);
            skipped.putAll(next);
            skipped.keySet().retainAll(next.keySet());
            stall = Stall.NONE;
        }
        return skipped.containsKey(index);
    }

    private void writeStalls(Stall current, Map<Long, String> skips) throws IOException {
        List<String> lines = new ArrayList<>(List.of(STALLED + current));
        skips.forEach((index, reason) -> lines.add(new Stall(index, reason).toString()));
        DurableFiles.createDirectories(directory);
        DurableFiles.replace(stallsFile(), ".tmp", CheckedText.encode(lines));
        DurableFiles.sync(directory);
    }

    boolean needsSync() {
        return progress.isDirty() || effects.isDirty();
    }

    /** Makes the progress survive a power loss. Blocks. */
    void sync() {
        progress.sync();
        effects.sync();
    }

    @Override
    public void close() {
        CloseStack.inOrder(progress, effects);
    }
}
