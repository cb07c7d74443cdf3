package io.cairn.consensus.ratis;

import io.cairn.consensus.ratis.rpc.RaftRpcType;
import io.cairn.consensus.ratis.storage.OneDirectoryProperties;
import io.cairn.consensus.ratis.storage.Preallocation;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.workaround.ElectionTimer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.RetryCache;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Every Ratis setting that differs from its default, with the reason. */
final class RaftSettings {

    private RaftSettings() {}

    static RaftProperties properties(RatisServer.Options options) {
        RaftProperties p = new OneDirectoryProperties(options.directory());
        // The directory is also set as a string. Otherwise, a copy of these properties would fall back to a temporary
        // directory.
        RaftServerConfigKeys.setStorageDir(p, List.of(options.directory().toFile()));
        p.set(RaftConfigKeys.Rpc.TYPE_KEY, RaftRpcType.class.getName());
        elections(p, options.electionTimeout());
        log(p, options.memory().raftLogSegmentBytes());
        replication(p);
        snapshots(p);
        return p;
    }

    private static void elections(RaftProperties p, Duration timeout) {
        // The ElectionTimer starts and stops elections, so Ratis' own timeouts must not expire first.
        TimeDuration unused = millis(ElectionTimer.ratisTimeout(timeout).toMillis());
        Rpc.setTimeoutMin(p, unused);
        Rpc.setTimeoutMax(p, unused);
        Rpc.setFirstElectionTimeoutMin(p, unused);
        Rpc.setFirstElectionTimeoutMax(p, unused);
        // A leader steps down after a pause of its process that is longer than this.
        LeaderElection.setLeaderStepDownWaitTime(p, millis(timeout.toMillis()));

        // A long pause must not close the server. Terms keep a resumed leader from doing harm.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(1, TimeUnit.DAYS));
    }

    private static void log(RaftProperties p, long segmentBytes) {
        Log.setSegmentSizeMax(p, SizeInBytes.valueOf(segmentBytes));
        Log.setPreallocatedSize(p, SizeInBytes.valueOf(Preallocation.INITIAL_BYTES));
        // The longest entry must fit, with its length and checksum.
        Log.setWriteBufferSize(p, SizeInBytes.valueOf(RaftLogFiles.ENTRY_BYTES_MAX + (1 << 10)));
        Log.setForceSyncNum(p, 1024);
        Log.setSegmentCacheNumMax(p, 2);
        // Followers learn of commits from heartbeats. An entry for each commit would double the Raft log.
        Log.setLogMetadataEnabled(p, false);
        Log.setReadLockEnabled(p, false);
        Log.setPurgeUptoSnapshotIndex(p, true);
        Log.setPurgeGap(p, 1);
        // Always keep one entry. If a purge emptied the Raft log, it would look as if its files had been lost.
        p.setLong(Log.PURGE_PRESERVATION_LOG_NUM_KEY, 1);
        Log.setCorruptionPolicy(p, Log.CorruptionPolicy.EXCEPTION);
        Log.setUnsafeFlushEnabled(p, false);
        Log.setAsyncFlushEnabled(p, false);
        // With this setting, Ratis waits for the state machine's flush after its own fsync instead of before it.
        // RaftLogDurability uses that wait to record the synced index.
        Log.StateMachineData.setSync(p, false);
        // Every in-process request has a new id, so the retry cache only wastes memory.
        RetryCache.setExpiryTime(p, millis(100));
    }

    private static void replication(RaftProperties p) {
        Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(RaftLogFiles.ENTRY_BYTES_MAX));
        // The RaftCallQueue passes one append at a time, so Ratis need not queue them on another thread.
        p.setBoolean("raft.server.log.append-entries.compose.enabled", false);
    }

    private static void snapshots(RaftProperties p) {
        Snapshot.setAutoTriggerEnabled(p, false);
        // Otherwise a shutdown would purge what lagging followers and the archive have yet to read.
        Snapshot.setTriggerWhenStopEnabled(p, false);
        // Cairn transfers snapshots itself, so Ratis moves no files and swaps no directories.
        Log.Appender.setInstallSnapshotEnabled(p, false);
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
