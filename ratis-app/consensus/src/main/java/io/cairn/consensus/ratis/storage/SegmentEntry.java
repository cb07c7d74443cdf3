package io.cairn.consensus.ratis.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a Ratis log segment: a varint length, the entry, and a CRC-32C of both.
 *
 * @param begin file offset of the length
 * @param entryBegin start offset of the entry
 * @param entryEnd end offset of the entry; the checksum follows
 * @param complete whether the term, index and type were readable and consistent with the length
 */
record SegmentEntry(int begin, int entryBegin, int entryEnd, long term, long index, boolean complete) {
    static final int CHECKSUM_BYTES = Integer.BYTES;

    /** The generator polynomial of CRC-32C, with its bits reversed. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private static final int TERM = LogEntryProto.TERM_FIELD_NUMBER;
    private static final int INDEX = LogEntryProto.INDEX_FIELD_NUMBER;

    /** Parses as much of the frame header as is readable. Returns null if no entry starts at this offset. */
    static @Nullable SegmentEntry at(byte[] file, int begin) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(file, begin, file.length - begin);
            int length = in.readRawVarint32();
            int entryBegin = begin + in.getTotalBytesRead();
            if (length <= 0 || length > RaftLogFiles.ENTRY_BYTES_MAX) {
                return null;
            }
            return head(file, begin, entryBegin, entryBegin + length);
        } catch (IOException e) {
            return null;
        }
    }

    /** The layout is term, index, then one message that fills the rest. Zero-valued fields are omitted. */
    private static SegmentEntry head(byte[] file, int begin, int entryBegin, int entryEnd) {
        long term = 0;
        long index = 0;
        try {
            CodedInputStream in = CodedInputStream.newInstance(file, entryBegin, file.length - entryBegin);
            int tag = in.readTag();
            if (WireFormat.getTagFieldNumber(tag) == TERM) {
                term = in.readUInt64();
                tag = in.readTag();
            }
            if (WireFormat.getTagFieldNumber(tag) == INDEX) {
                index = in.readUInt64();
                tag = in.readTag();
            }
            int body = in.readRawVarint32();
            boolean fits = WireFormat.getTagFieldNumber(tag) > INDEX
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && entryBegin + in.getTotalBytesRead() + body == entryEnd;
            return new SegmentEntry(begin, entryBegin, entryEnd, term, index + 1, fits);
        } catch (IOException e) {
            return new SegmentEntry(begin, entryBegin, entryEnd, term, index + 1, false);
        }
    }

    int end() {
        return entryEnd + CHECKSUM_BYTES;
    }

    /** Returns whether the entire frame is present and its checksum matches. */
    boolean isIntact(byte[] file) {
        if (end() > file.length) {
            return false;
        }
        return sum(file) == ByteBuffer.wrap(file).getInt(entryEnd);
    }

    /**
     * Returns whether the bytes of the checksum before this offset are correct. Everything before the offset must be
     * present.
     */
    boolean hasChecksumUpTo(byte[] file, int offset) {
        byte[] expected = ByteBuffer.allocate(CHECKSUM_BYTES).putInt(sum(file)).array();
        return Arrays.equals(file, entryEnd, offset, expected, 0, offset - entryEnd);
    }

    /**
     * Returns the offset of the byte in which one flipped bit would account for a wrong checksum, or -1 if there is
     * none. A CRC is linear, so the difference between the two checksums depends only on the distance of that bit from
     * the end. The entire frame must be present.
     */
    int flippedByte(byte[] file) {
        int difference = sum(file) ^ ByteBuffer.wrap(file).getInt(entryEnd);
        if (Integer.bitCount(difference) == 1) {
            return entryEnd + Integer.numberOfLeadingZeros(difference) / Byte.SIZE;
        }
        int effect = 1;
        for (int bit = 0; bit < (entryEnd - begin) * Byte.SIZE; bit++) {
            effect = (effect >>> 1) ^ ((effect & 1) * POLYNOMIAL);
            if (effect == difference) {
                return entryEnd - 1 - bit / Byte.SIZE;
            }
        }
        return -1;
    }

    /** Computes the checksum. The entire entry must be present. */
    private int sum(byte[] file) {
        CRC32C sum = new CRC32C();
        sum.update(file, begin, entryEnd - begin);
        return (int) sum.getValue();
    }

    LogEntryProto entry(byte[] file) throws IOException {
        return LogEntryProto.parseFrom(CodedInputStream.newInstance(file, entryBegin, entryEnd - entryBegin));
    }
}
