package io.cairn.server.admin;

import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.RaftMember;
import io.cairn.api.admin.RaftMembers;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.ReadEntriesResponse;
import io.cairn.api.admin.TimeStandstill;
import io.cairn.consensus.AppliedRaftLog;
import io.cairn.store.View;
import io.cairn.store.model.ClockStall;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.grpc.Status;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Serves committed Raft log entries to the archiver. Thread-safe. */
public final class EntrySender {
    /** The size limit of a page, which bounds the memory of a call. A single entry may exceed it. */
    private static final int PAGE_BYTES = 1 << 20;

    private final AppliedRaftLog raftLog;
    private final LongSupplier clusterId;

    private final long source = ThreadLocalRandom.current().nextLong();

    public EntrySender(AppliedRaftLog raftLog, LongSupplier clusterId) {
        this.raftLog = raftLog;
        this.clusterId = clusterId;
    }

    /**
     * Reads the requested Raft log entries from disk. The view must be linearizable, or a partitioned peer would look
     * like an idle cluster.
     */
    ReadEntriesResponse read(ReadEntriesRequest request, View view) {
        CommittedEntries.Builder entries = CommittedEntries.newBuilder()
                .setClusterId(clusterId.getAsLong())
                .setStateIndex(view.lastEntry().index())
                .setRevision(view.revision())
                .setTimeMs(view.timeMillis())
                .setSource(source)
                .setSequence(view.logs().lastSequence())
                .setChecksum(view.checksum());
        view.clockStalls().forEach(clockStall -> entries.addStandstills(message(clockStall)));
        if (request.getClusterId() == entries.getClusterId()) {

            AppliedRaftLog.Page page = page(request.getFirstIndex(), entries.getStateIndex());
            entries.setFirstIndex(page.firstIndex());
            long index = page.firstIndex();
            for (AppliedRaftLog.StoredEntry entry : page.entries()) {
                entries.addEntries(
                        message(entry).setSkipped(view.machineState().skipped().contains(index++)));
            }
        }
        return ReadEntriesResponse.newBuilder()
                .setEntries(entries.build().toByteString())
                .build();
    }

    private AppliedRaftLog.Page page(long firstIndex, long lastIndex) {
        try {
            return raftLog.read(firstIndex, lastIndex, PAGE_BYTES);
        } catch (IOException e) {
            throw Status.DATA_LOSS
                    .withDescription("cairn: cannot read this peer's Raft log: " + e.getMessage())
                    .asRuntimeException();
        }
    }

    private static CommittedEntry.Builder message(AppliedRaftLog.StoredEntry entry) {
        CommittedEntry.Builder message = CommittedEntry.newBuilder().setTerm(entry.term());
        ByteBuffer commands = entry.commands();
        Configuration configuration = entry.configuration();
        if (commands != null) {
            message.setCommands(UnsafeByteOperations.unsafeWrap(commands));
        } else if (configuration != null) {
            message.setConfiguration(RaftMembers.newBuilder()
                    .addAllCurrent(members(configuration.current()))
                    .addAllPrevious(members(configuration.previous())));
        }
        return message;
    }

    private static List<RaftMember> members(List<Participant> participants) {
        return participants.stream()
                .map(member -> RaftMember.newBuilder()
                        .setId(member.id())
                        .setAddress(member.address())
                        .setVoter(member.voter())
                        .build())
                .toList();
    }

    private static TimeStandstill message(ClockStall clockStall) {
        return TimeStandstill.newBuilder()
                .setStoppedMs(clockStall.stoppedMillis())
                .setEarliestMs(clockStall.earliestMillis())
                .setLatestMs(clockStall.latestMillis())
                .setFirstRevision(clockStall.firstRevision())
                .setLastRevision(clockStall.lastRevision())
                .build();
    }
}
