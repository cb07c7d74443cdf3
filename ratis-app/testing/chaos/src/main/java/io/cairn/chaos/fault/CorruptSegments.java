package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.cluster.RaftLogDirectory;
import io.cairn.chaos.fault.MemberFault.LeaderTransfers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Corrupts one byte in each closed Raft log segment that a lagging follower needs from the running victim. The victim
 * is made the leader if necessary, because only the leader reads its segments for other peers.
 */
record CorruptSegments() implements Impairment {
    /**
     * The number of closed segments that the follower should need. It is more than a peer caches, so that the leader
     * has to read one of them from disk.
     */
    private static final int SEGMENTS_MIN = 4;

    /**
     * The maximum number of times that the Raft log is filled. Segments are at most 8 MiB, and smaller with the heap
     * size of these peers. More fills would cause a purge.
     */
    private static final int FILLS_MAX = 3;

    @Override
    public Set<Need> needs() {
        return Set.of(Need.LONG_RAFT_LOG);
    }

    @Override
    public Set<String> findings() {
        return Set.of();
    }

    @Override
    public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
        PeerUnderTest victim = victims.get(0);
        PeerUnderTest leader = context.cluster().awaitLeader();
        PeerUnderTest lagging = context.oneOf(context.cluster().others(leader).stream()
                .filter(peer -> peer != victim)
                .toList());
        long needsAfter = lagging.client().status().getIndex();
        RaftLogDirectory raftLog = new RaftLogDirectory(victim);
        lagging.pause();
        try {
            for (int i = 0;
                    i < FILLS_MAX && raftLog.closedSegmentsAfter(needsAfter).size() < SEGMENTS_MIN;
                    i++) {
                LogFiller.fillOneLogFile(context, leader);
            }
            context.allowExit(victim);
            raftLog.closedSegmentsAfter(needsAfter).forEach(segment -> corrupt(context, segment));
            if (victim != leader) {
                LeaderTransfers.transfer(context, leader, victim);
            }
        } finally {
            lagging.resume();
        }
        context.log(lagging.name() + " needs the entries after " + needsAfter);
    }

    private static void corrupt(FaultContext context, Path segment) {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long offset = context.random().nextLong(file.size());
            ByteBuffer one = ByteBuffer.allocate(1);
            file.read(one, offset);
            file.write(ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}), offset);
            context.log("inverted byte " + offset + " of " + segment);
        } catch (NoSuchFileException purged) {
            context.log(segment + " was purged before it could be corrupted");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
