package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.ratis.rpc.RaftRpcType;
import io.cairn.consensus.transport.TransportLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the settings that Cairn relies on by reading them the way Ratis does. */
class RaftSettingsTest {
    private static final Path DIRECTORY = Path.of("some", "raft").toAbsolutePath();
    private static final RatisServer.Options OPTIONS =
            new RatisServer.Options(DIRECTORY, 1, "127.0.0.1", 2380, Duration.ofMillis(1000));

    private final RaftProperties p = RaftSettings.properties(OPTIONS);

    @Test
    void shouldFlushBeforeItAcknowledges() {
        assertFalse(Log.unsafeFlushEnabled(p));
        assertFalse(Log.asyncFlushEnabled(p));
    }

    /**
     * Ratis substitutes environment variables and system properties, but only where a configured value refers to one.
     */
    @ParameterizedTest
    @ValueSource(strings = {Log.UNSAFE_FLUSH_ENABLED_KEY, Log.ASYNC_FLUSH_ENABLED_KEY})
    void shouldNotLetUnsafeFlushingBeEnabled(String key) {
        assertEquals("false", p.getRaw(key), key);
        String before = System.setProperty(key, "true");
        try {
            RaftProperties made = RaftSettings.properties(OPTIONS);
            assertFalse(Log.unsafeFlushEnabled(made));
            assertFalse(Log.asyncFlushEnabled(made));
        } finally {
            if (before == null) {
                System.clearProperty(key);
            } else {
                System.setProperty(key, before);
            }
        }
    }

    @Test
    void shouldStopAtACorruptLog() {
        assertEquals(Log.CorruptionPolicy.EXCEPTION, Log.corruptionPolicy(p));
    }

    @Test
    void shouldKeepEverythingInTheDirectoryItWasGiven() {
        assertEquals(List.of(DIRECTORY.toFile()), RaftServerConfigKeys.storageDir(p));
    }

    @Test
    void shouldMoveSnapshotsItself() {
        assertFalse(Log.Appender.installSnapshotEnabled(p));
        assertFalse(Snapshot.autoTriggerEnabled(p));
    }

    @Test
    void shouldPurgeUpToTheSnapshotEvenWhileAPeerIsDown() {
        assertTrue(Log.purgeUptoSnapshotIndex(p));
        assertEquals(1, Log.purgeGap(p));
    }

    @Test
    void shouldLeaveElectionTimeoutsToTheElectionTimer() {
        assertEquals(millis(32_000), Rpc.timeoutMin(p));
        assertEquals(millis(32_000), Rpc.timeoutMax(p));
        assertEquals(millis(32_000), Rpc.firstElectionTimeoutMin(p));
        assertEquals(millis(32_000), Rpc.firstElectionTimeoutMax(p));
        assertEquals(millis(1000), LeaderElection.leaderStepDownWaitTime(p));
    }

    @Test
    void shouldSizeBuffersForTheLargestBatch() {
        long entry = Log.Appender.bufferByteLimit(p).getSize();
        assertTrue(RatisLog.ENTRY_BYTES_MAX + (1 << 20) <= entry, "entry limit " + entry);
        assertTrue(Log.writeBufferSize(p).getSize() > entry, "write buffer " + Log.writeBufferSize(p));
        assertTrue(TransportLimits.MESSAGE_BYTES_MAX > entry);
    }

    @Test
    void shouldCacheSmallerSegmentsInASmallHeap() {
        RaftProperties small = RaftSettings.properties(new RatisServer.Options(
                DIRECTORY, 1, null, Duration.ofSeconds(1), null, MemoryPlan.of(MemoryPlan.LIMIT_MIN)));

        assertEquals(RatisLog.SEGMENT_BYTES, Log.segmentSizeMax(p).getSize());
        assertEquals(2 << 20, Log.segmentSizeMax(small).getSize());
        assertEquals(
                Log.Appender.bufferByteLimit(p).getSize(),
                Log.Appender.bufferByteLimit(small).getSize(),
                "peers of any size mix");
    }

    @Test
    void shouldWriteNoMetadataEntries() {
        assertFalse(Log.logMetadataEnabled(p));
    }

    @Test
    void shouldUseThePeerTransport() {
        String type = RaftConfigKeys.Rpc.type(p, s -> {}).name();
        assertEquals(new RaftRpcType().name(), type);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
