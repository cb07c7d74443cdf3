package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Watches the keys, and resumes whenever its stream closes. It resumes where it left off, or at the compacted revision
 * if a compaction has overtaken it.
 *
 * <p>A restarting watcher also closes its streams at random, and restarts at another revision with other options. After
 * losing a stream, it watches from the current revision.
 */
final class Watcher implements Actor {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private static final Duration AFTER_FAILURE = Duration.ofMillis(200);

    /**
     * How long a stream may be silent before most watchers abandon it. A limit is needed because a partitioned peer
     * reports no error.
     */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    /** Selects all keys when it is used as both ends of a range. */
    static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    /** The start revision that requests only events after the watch is created. */
    private static final long FROM_NOW = 0;

    private static final int REVISIONS_AROUND = 100;
    private static final int BEGINS_AT_COMPACTED_ONE_IN = 3;
    private static final int LEAVES_ONE_IN = 40;
    private static final int PROGRESS_REQUEST_ONE_IN = 30;

    /**
     * A watcher's behaviour.
     *
     * @param home the index of the peer it is pinned to, from 0, or -1 to move between peers
     * @param requiresLeader whether its streams end when their peer has no leader
     */
    record Kind(int home, boolean restarting, boolean requiresLeader) {
        Kind(int home, boolean restarting) {
            this(home, restarting, false);
        }

        /**
         * Returns whether the watcher keeps waiting while its stream is open. Resuming elsewhere would hide that a peer
         * has dropped the watch. Occasional requests on the stream still detect a dead connection.
         */
        boolean patient() {
            return (home >= 0 || requiresLeader) && !restarting;
        }
    }

    private final Kind kind;
    private final Supplier<List<PeerUnderTest>> peers;
    private final Random random;
    private final Recorder recorder;
    private volatile long next;
    private int watcher;
    private WatchCreateRequest template;
    private @Nullable RecordedWatch stream;
    private @Nullable PeerClient connection;

    Watcher(int watcher, Kind kind, Supplier<List<PeerUnderTest>> peers, Random random, Recorder recorder) {
        this.watcher = watcher;
        this.kind = kind;
        this.peers = peers;
        this.random = random;
        this.recorder = recorder;
        this.next = recorder.first();
        this.template = newTemplate();
    }

    boolean wantsAll() {
        return !kind.restarting();
    }

    /** Returns the next revision. Every event before that revision has arrived. Thread-safe. */
    long next() {
        return next;
    }

    @Override
    public Duration act() {
        RecordedWatch open = stream;
        if (open == null) {
            open();
            return POLL_INTERVAL;
        }
        next = Math.max(next, open.next());
        boolean lost = open.ended();
        if (lost || kind.restarting() && random.nextInt(LEAVES_ONE_IN) == 0 || isStalled(open)) {
            leave();
            if (kind.restarting()) {
                watcher = (int) recorder.nextId();
                template = newTemplate();
                next = lost ? FROM_NOW : Math.max(recorder.first(), somewhere());
            }
            return AFTER_FAILURE;
        } else if (random.nextInt(PROGRESS_REQUEST_ONE_IN) == 0) {
            open.requestProgress();
        }
        return POLL_INTERVAL;
    }

    private boolean isStalled(RecordedWatch open) {
        return !kind.patient() && open.silent(SILENCE_MAX) && recorder.revision() > next;
    }

    /** Closes the current stream, expecting no further events from it. */
    void leave() {
        end(RecordedWatch::close);
    }

    private void open() {
        List<PeerUnderTest> now = peers.get();
        PeerUnderTest peer = now.get(kind.home() >= 0 ? kind.home() % now.size() : random.nextInt(now.size()));
        PeerClient client = peer.connect();
        connection = client;
        stream = RecordedWatch.open(
                kind.requiresLeader() ? client.watchesWithLeader() : client.watches(),
                recorder,
                watcher,
                peer.name(),
                template.toBuilder()
                        .setStartRevision(next)
                        .setWatchId(recorder.nextId())
                        .build());
    }

    /** Returns a revision near the latest one, or the oldest one retained. */
    private long somewhere() {
        long compacted = recorder.compacted();
        return compacted > 0 && random.nextInt(BEGINS_AT_COMPACTED_ONE_IN) == 0
                ? compacted
                : recorder.revision() + random.nextInt(2 * REVISIONS_AROUND) - REVISIONS_AROUND;
    }

    private WatchCreateRequest newTemplate() {
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setKey(EVERYTHING)
                .setRangeEnd(EVERYTHING)
                .setPrevKv(!kind.restarting() || random.nextBoolean());
        if (kind.restarting()) {
            request.setProgressNotify(random.nextBoolean()).setFragment(random.nextBoolean());
            if (random.nextInt(4) == 0) {
                request.addFilters(WatchCreateRequest.FilterType.forNumber(random.nextInt(2)));
            }
        }
        return request.build();
    }

    /**
     * Closes the watcher. If it is {@link Kind#patient patient}, it must have received every event by the end of the
     * run.
     */
    @Override
    public void close() {
        end(kind.patient() ? RecordedWatch::closeAtEndOfRun : RecordedWatch::close);
    }

    private void end(Consumer<RecordedWatch> how) {
        RecordedWatch open = stream;
        PeerClient client = connection;
        if (open != null && client != null) {
            how.accept(open);
            client.close();
            next = Math.max(next, open.next());
        }
        stream = null;
        connection = null;
    }
}
