package io.cairn.log.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' configuration file, which has no checksum, and our checksum file next to it. On a mismatch, Ratis starts from
 * the configuration in the store, which is checksummed; the log holds all later changes.
 */
final class ConfigurationFile {
    static final String NAME = "raft-meta.conf";
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);

    private final Path directory;
    private final Path file;
    private final Path checksumFile;

    /** @param directory Ratis' "current" directory of the group */
    ConfigurationFile(Path directory) {
        this.directory = directory;
        this.file = directory.resolve(NAME);
        this.checksumFile = directory.resolve(NAME + ".sum");
    }

    /** Reads the entry in the file without validating it. */
    LogEntryProto read() throws IOException {
        return LogEntryProto.parseFrom(Files.readAllBytes(file));
    }

    /** Called after Ratis writes its file. A power loss may revert either file to its previous version. */
    void written() throws IOException {
        if (Files.exists(file)) {
            replace(checksumFile, checksum().getBytes(StandardCharsets.US_ASCII));
        }
    }

    private String checksum() throws IOException {
        CRC32C crc = new CRC32C();
        crc.update(Files.readAllBytes(file));
        return String.format("%08x", crc.getValue());
    }

    /**
     * Repairs the file if needed. Ratis must not be running.
     *
     * @param applied the store's configuration; empty if the store has none for this peer to start from
     * @param index index of the last entry in the store
     */
    void repair(Configuration applied, long index) throws IOException {
        boolean exists = Files.exists(file);
        // Without the file, Ratis starts with the peers passed to it and loses half of a joint configuration.
        if (exists ? isValid(applied, index) : applied.isStable()) {
            return;
        }
        if (exists && holds(entry -> matches(entry, applied))) {
            // Each new leader makes Ratis write the file, and even a clean stop can come before the checksum.
            LOG.info(
                    "{} has the right members but not its checksum: restoring it from the store at index {}",
                    file,
                    index);
        } else {
            LOG.warn("{} is missing or corrupt: restoring it from the store at index {}", file, index);
        }
        if (applied.current().isEmpty()) {
            Files.delete(file);
        } else {
            replace(file, entry(applied, index).toByteArray());
        }
        written();
        DurableFiles.sync(directory);
    }

    private boolean isValid(Configuration applied, long index) throws IOException {
        if (Files.exists(checksumFile)) {
            return Files.readString(checksumFile, StandardCharsets.ISO_8859_1).equals(checksum());
        }
        boolean valid = holds(entry -> entry.getIndex() >= index || matches(entry, applied));
        if (valid) {
            written();
        }
        return valid;
    }

    /** False if the file cannot be parsed. */
    private boolean holds(Predicate<LogEntryProto> condition) throws IOException {
        try {
            return condition.test(read());
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            LOG.debug("{} cannot be read", file, e);
            return false;
        }
    }

    private static boolean matches(LogEntryProto entry, Configuration applied) {
        Configuration stored = RaftIds.configuration(entry.getConfigurationEntry());
        return Set.copyOf(stored.current()).equals(Set.copyOf(applied.current()))
                && Set.copyOf(stored.previous()).equals(Set.copyOf(applied.previous()));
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

    private static void replace(Path path, byte[] bytes) throws IOException {
        DurableFiles.replace(path, ".new", bytes);
    }
}
