package io.cairn.tools.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.client.CairnException;
import io.cairn.common.concurrent.Backoff;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Reads the Raft log from one peer, and falls back to the other peers if that peer fails or has purged the needed
 * entries. Not thread-safe.
 */
final class PeerEntries implements Archiver.Source {
    /** The initial timeout of a read. A peer that hangs or is unreachable delays archiving by this duration. */
    static final Duration TIMEOUT_MIN = Duration.ofMillis(1500);

    /**
     * The maximum timeout. The timeout doubles while no peer responds in time, because the link may be too slow for the
     * largest entry.
     */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(12);

    /** See {@link io.cairn.client.admin.Backups#readEntriesToArchive}. */
    interface Call {
        byte[] read(String endpoint, long clusterId, long firstIndex, Archiver.Progress progress, Duration timeout);
    }

    private final List<String> endpoints;
    private final Call call;
    private int current;
    private long timeouts;

    PeerEntries(List<String> endpoints, Call call) {
        this.endpoints = endpoints;
        this.call = call;
    }

    @Override
    public CommittedEntries read(long clusterId, long firstIndex, Archiver.Progress progress)
            throws InvalidProtocolBufferException {
        CommittedEntries best = null;
        CairnException failure = null;
        boolean allTimedOut = true;
        int start = current;
        for (int i = 0; i < endpoints.size() && (best == null || best.getFirstIndex() > firstIndex); i++) {
            int peer = (start + i) % endpoints.size();
            try {
                CommittedEntries page = CommittedEntries.parseFrom(
                        call.read(endpoints.get(peer), clusterId, firstIndex, progress, timeout()));
                if (best == null || (page.getClusterId() == clusterId && page.getFirstIndex() < best.getFirstIndex())) {
                    best = page;
                    current = peer;
                }
            } catch (CairnException e) {
                failure = e;
                allTimedOut &= e.kind() == CairnException.Kind.TIMEOUT;
            }
        }
        if (best == null) {
            timeouts = allTimedOut ? timeouts + 1 : 0;
            throw Objects.requireNonNull(failure);
        }
        timeouts = 0;
        return best;
    }

    private Duration timeout() {
        return Backoff.delay(TIMEOUT_MIN, TIMEOUT_MAX, timeouts + 1);
    }
}
