package io.cairn.tools.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.client.CairnException;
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
    private Duration timeout = TIMEOUT_MIN;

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
                        call.read(endpoints.get(peer), clusterId, firstIndex, progress, timeout));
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
            Duration longer = timeout.equals(TIMEOUT_MAX) ? timeout : timeout.multipliedBy(2);
            timeout = allTimedOut ? longer : TIMEOUT_MIN;
            throw Objects.requireNonNull(failure);
        }
        timeout = TIMEOUT_MIN;
        return best;
    }
}
