package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;

/**
 * Ratis' file of the last applied configuration. It has no checksum, Ratis ignores errors when it writes it, and it knows
 * nothing of a snapshot from another peer. So it is never trusted: before each start of Ratis it is replaced with the
 * store's configuration, and the log supplies the later ones.
 *
 * @param directory Ratis' "current" directory of the group
 */
record ConfigurationFile(Path directory) {
    static final String NAME = "raft-meta.conf";

    /** Reads the configuration in the file without validating it. */
    Configuration read() throws IOException {
        LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(directory.resolve(NAME)));
        return RaftIds.configuration(entry.getConfigurationEntry());
    }

    /**
     * Ratis must not be running.
     *
     * @param applied the store's configuration; if it is empty, Ratis starts with the initial one
     * @param index the index of the last entry in the store
     */
    void replace(Configuration applied, long index) throws IOException {
        Path file = directory.resolve(NAME);
        if (applied.current().isEmpty()) {
            Files.deleteIfExists(file);
        } else {
            DurableFiles.replace(file, ".new", entry(applied, index).toByteArray());
        }
    }

    private static LogEntryProto entry(Configuration applied, long index) {
        return LogEntryProto.newBuilder()
                .setIndex(index - 1)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllPeers(peers(applied.current(), true))
                        .addAllListeners(peers(applied.current(), false))
                        .addAllOldPeers(peers(applied.previous(), true))
                        .addAllOldListeners(peers(applied.previous(), false)))
                .build();
    }

    private static List<RaftPeerProto> peers(List<Participant> participants, boolean voter) {
        return participants.stream()
                .filter(p -> p.voter() == voter)
                .map(p -> RaftIds.peer(p).getRaftPeerProto())
                .toList();
    }
}
