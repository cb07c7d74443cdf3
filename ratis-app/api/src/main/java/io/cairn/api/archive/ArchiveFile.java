package io.cairn.api.archive;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.admin.CommittedEntries;
import java.io.IOException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A file of the Raft log archive that a continuous backup writes. All fields except the cluster ID are encoded in the
 * file's name (see docs/reference/backup-format.md). Its content is one {@link CommittedEntries}. Names sort by the
 * last index, so a listing can begin at the file that contains a given entry.
 *
 * @param revision the store's revision after the last entry; an earlier revision if the file was written while the
 *     backup schedule was catching up on a backlog
 * @param time the store's time at the same entry as {@code revision}
 * @param crc32c the CRC-32C of the content
 */
public record ArchiveFile(long clusterId, long firstIndex, long lastIndex, long revision, Instant time, int crc32c) {
    /** The suffix of every archive file name. */
    public static final String SUFFIX = ".log";

    /**
     * The maximum file size. It leaves room for the largest entry at the end of a file that is almost full.
     */
    public static final int BYTES_MAX = 48 << 20;

    private static final Pattern NAME =
            Pattern.compile("(0\\d{18})_([1-9]\\d{0,17})_(0|[1-9]\\d{0,18})_(0|[1-9]\\d{0,17})_([0-9a-f]{8})\\.log");

    /**
     * Describes the file that holds the given entries.
     *
     * @param entries the file's entries; at least one
     * @param content the entries, serialized
     */
    public static ArchiveFile of(CommittedEntries entries, byte[] content) {
        return new ArchiveFile(
                entries.getClusterId(),
                entries.getFirstIndex(),
                entries.getFirstIndex() + entries.getEntriesCount() - 1,
                entries.getRevision(),
                Instant.ofEpochMilli(entries.getTimeMs()),
                crc32c(content));
    }

    /** Parses a file name. Returns empty if it is not the name of an archive file. */
    public static Optional<ArchiveFile> parse(long clusterId, String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return parts.matches()
                    ? Optional.of(new ArchiveFile(
                            clusterId,
                            Long.parseLong(parts.group(2)),
                            Long.parseLong(parts.group(1)),
                            Long.parseLong(parts.group(3)),
                            Instant.ofEpochMilli(Long.parseLong(parts.group(4))),
                            HexFormat.fromHexDigits(parts.group(5))))
                    : Optional.empty();
        } catch (NumberFormatException tooLarge) {
            return Optional.empty();
        }
    }

    /**
     * Returns a prefix that sorts before the names of all files that end at this index or later, and after all other
     * names.
     */
    public static String namePrefix(long lastIndex) {
        return String.format(Locale.ROOT, "%019d", lastIndex);
    }

    public String name() {
        return namePrefix(lastIndex) + "_" + firstIndex + "_" + revision + "_" + time.toEpochMilli() + "_"
                + HexFormat.of().toHexDigits(crc32c) + SUFFIX;
    }

    /**
     * Verifies and parses the content of this file.
     *
     * @throws IOException if the content is corrupt, truncated, or from another file. The message does not name the
     * file
     */
    public CommittedEntries decode(byte[] content) throws IOException {
        if (crc32c(content) != crc32c) {
            throw new IOException("its checksum does not match");
        }
        try {
            CommittedEntries entries = CommittedEntries.parseFrom(content);
            if (!equals(of(entries, content))) {
                throw new IOException("its entries do not match its file name");
            }
            return entries;
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("it has a format that this build does not read", e);
        }
    }

    private static int crc32c(byte[] content) {
        CRC32C sum = new CRC32C();
        sum.update(content);
        return (int) sum.getValue();
    }
}
