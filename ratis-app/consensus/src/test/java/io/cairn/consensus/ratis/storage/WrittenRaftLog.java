package io.cairn.consensus.ratis.storage;

import io.cairn.common.Bytes;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration.Participant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** Writes Raft log files for a test in the on-disk format of Ratis. */
public final class WrittenRaftLog {
    private final Path current;
    private final List<byte[]> entries = new ArrayList<>();
    private long fileFirst = 1;
    private long next = 1;

    /** @param raft the peer's Raft storage directory */
    public WrittenRaftLog(Path raft, long cluster) throws IOException {
        this.current = Files.createDirectories(RatisLog.directory(raft, cluster));
    }

    Path directory() {
        return current;
    }

    /** Sets the index of the first entry in the next segment. Call this before adding entries to the segment. */
    public WrittenRaftLog from(long first) {
        next = first;
        fileFirst = first;
        return this;
    }

    public WrittenRaftLog term(long term) throws IOException {
        Files.writeString(current.resolve("raft-meta"), "term=" + term + "\nvotedFor=\n");
        return this;
    }

    public WrittenRaftLog synced(long index) throws IOException {
        return synced(index, Long.MAX_VALUE);
    }

    public WrittenRaftLog synced(long index, long term) throws IOException {
        try (SyncedIndexFile file = SyncedIndexFile.open(current)) {
            file.record(index, term);
        }
        return this;
    }

    /** Records that a truncation of the entries after this index has begun. */
    public WrittenRaftLog truncating(long lastKept) throws IOException {
        try (SyncedIndexFile file = SyncedIndexFile.open(current)) {
            file.record(lastKept, Long.MAX_VALUE);
            file.beginTruncation(lastKept);
        }
        return this;
    }

    /** An entry with arbitrary contents, which can be read only without a consumer. */
    WrittenRaftLog data(long term, byte[] data) {
        return entry(entry(term, next)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data))));
    }

    /** The offset at which the next entry will begin. */
    int offset() {
        return RaftLogReader.HEADER.length
                + entries.stream().mapToInt(entry -> entry.length).sum();
    }

    /** Adds a put from peer 2. Sequence numbers must be in order. */
    public WrittenRaftLog put(long term, long sequence, String key) {
        Batch batch = new Batch(2, 1, 1, sequence, List.of(Envelope.of(Put.of(Bytes.utf8(key), Bytes.utf8("v")))));
        return entry(entry(term, next)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFrom(EntryCodec.encode(0, List.of(BatchCodec.encode(batch)))))));
    }

    public WrittenRaftLog configuration(long term, List<Participant> members) {
        return entry(entry(term, next).setConfigurationEntry(peers(members)));
    }

    public WrittenRaftLog jointConfiguration(long term, List<Participant> members, List<Participant> oldVoters) {
        RaftConfigurationProto.Builder joint = peers(members);
        joint.addAllOldPeers(peers(oldVoters).getPeersList());
        return entry(entry(term, next).setConfigurationEntry(joint));
    }

    private static RaftConfigurationProto.Builder peers(List<Participant> members) {
        RaftConfigurationProto.Builder peers = RaftConfigurationProto.newBuilder();
        for (Participant member : members) {
            RaftPeerProto peer = RaftPeerProto.newBuilder()
                    .setId(ByteString.copyFromUtf8(RaftIds.peerId(member.id()).toString()))
                    .setAddress(member.address())
                    .build();
            if (member.voter()) {
                peers.addPeers(peer);
            } else {
                peers.addListeners(peer);
            }
        }
        return peers;
    }

    public WrittenRaftLog other(long term) {
        return entry(
                entry(term, next).setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(next)));
    }

    private static LogEntryProto.Builder entry(long term, long index) {
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index - 1);
    }

    private WrittenRaftLog entry(LogEntryProto.Builder entry) {
        entries.add(frame(entry.build()));
        next++;
        return this;
    }

    private static byte[] frame(LogEntryProto entry) {
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            entry.writeDelimitedTo(out);
            CRC32C sum = new CRC32C();
            sum.update(out.toByteArray());
            out.write(ByteBuffer.allocate(Integer.BYTES)
                    .putInt((int) sum.getValue())
                    .array());
            return out.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the on-disk encoding of a put entry without adding it. */
    public static byte[] putBytes(long term, long index, String key) {
        Batch batch = new Batch(2, 1, 1, index, List.of(Envelope.of(Put.of(Bytes.utf8(key), Bytes.utf8("v")))));
        return frame(entry(term, index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFrom(EntryCodec.encode(0, List.of(BatchCodec.encode(batch))))))
                .build());
    }

    /** Writes the entries that were added since the last segment as a closed segment. */
    public Path close() throws IOException {
        return write("log_" + (fileFirst - 1) + "-" + (next - 2), 0);
    }

    /** Writes the entries that were added since the last segment as an open segment, followed by zeros. */
    public Path open(int zeros) throws IOException {
        return write("log_inprogress_" + (fileFirst - 1), zeros);
    }

    private Path write(String name, int zeros) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        for (byte[] entry : entries) {
            out.write(entry);
        }
        out.write(new byte[zeros]);
        entries.clear();
        fileFirst = next;
        return Files.write(current.resolve(name), out.toByteArray());
    }

    RaftLogFiles files() {
        return new RaftLogFiles(current);
    }

    /** Corrupts the checksum of the last entry in a segment without padding. */
    public static void flipLastBit(Path segment) throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[bytes.length - 1] ^= 1;
        Files.write(segment, bytes);
    }
}
