package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Ratis' term and vote file, and Cairn's checksummed copy of it. Ratis' file has no checksum, so one flipped bit could
 * lower the term and make the peer vote twice in the terms that follow.
 *
 * @param directory Ratis' "current" directory of the group
 */
public record HardStateFile(Path directory) {
    static final String RATIS = "raft-meta";
    static final String COPY = "raft-meta.copy";
    static final String STAGED_COPY = COPY + ".tmp";
    private static final Pattern COPY_FORMAT =
            Pattern.compile("term=(-?\\d{1,19})\nvotedFor=(.*)\nchecksum=([0-9a-f]{8})\n");

    /** Reads Ratis' file, or returns {@link HardState#NONE} if it does not exist. */
    HardState written() throws IOException {
        Path file = directory.resolve(RATIS);
        if (!Files.exists(file)) {
            return HardState.NONE;
        }
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(Files.readString(file)));
            String term = properties.getProperty("term");
            String vote = properties.getProperty("votedFor");
            if (term == null || vote == null) {
                throw new CorruptHardStateException(file + " is corrupt: term or vote is missing");
            }
            return new HardState(Long.parseLong(term), vote);
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new CorruptHardStateException(file + " is corrupt: " + e.getMessage(), e);
        }
    }

    /** Reads the copy. The result is empty if it does not exist yet. */
    Optional<HardState> copied() throws IOException {
        Path file = directory.resolve(COPY);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        // ISO-8859-1 decodes any byte, and the checksum catches corruption.
        Matcher text = COPY_FORMAT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
        if (!text.matches()) {
            throw new CorruptHardStateException(file + " is corrupt");
        }
        String body = format(text.group(1), text.group(2));
        if (!checksum(body).equals(text.group(3))) {
            throw new CorruptHardStateException(file + " is corrupt: its checksum is wrong");
        }
        return Optional.of(new HardState(Long.parseLong(text.group(1)), text.group(2)));
    }

    /** Replaces the copy. Not durable until the directory is fsynced. */
    void copy(HardState state) throws IOException {
        stageCopy(state);
        publishCopy();
    }

    /** Writes and fsyncs the next copy under a temporary name, which startup ignores. */
    void stageCopy(HardState state) throws IOException {
        String text = format(Long.toString(state.term()), state.vote());
        DurableFiles.write(directory.resolve(STAGED_COPY), encode(text + "checksum=" + checksum(text) + "\n"));
    }

    boolean hasStagedCopy() {
        return Files.exists(directory.resolve(STAGED_COPY));
    }

    /** Replaces the copy with the staged one. Not durable until the directory is fsynced. */
    void publishCopy() throws IOException {
        DurableFiles.rename(directory.resolve(STAGED_COPY), directory.resolve(COPY));
    }

    /** Replaces Ratis' file. Durable on return. Ratis must not be running. */
    public void write(HardState state) throws IOException {
        DurableFiles.replace(
                directory.resolve(RATIS), ".tmp", encode(format(Long.toString(state.term()), state.vote())));
        DurableFiles.sync(directory);
    }

    private static String format(String term, String vote) {
        return "term=" + term + "\nvotedFor=" + vote + "\n";
    }

    private static String checksum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(encode(text));
        return String.format("%08x", crc.getValue());
    }

    private static byte[] encode(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * A voter's persistent state.
     *
     * @param term the highest term seen, or -1 if none
     * @param vote Ratis id of the peer voted for in that term, or empty if none
     */
    public record HardState(long term, String vote) {
        static final HardState NONE = new HardState(-1, "");
    }

    /** A term and vote file is unreadable or corrupt. */
    static final class CorruptHardStateException extends IOException {
        private static final long serialVersionUID = 1;

        CorruptHardStateException(String message, Throwable cause) {
            super(message, cause);
        }

        CorruptHardStateException(String message) {
            super(message);
        }
    }
}
