package io.cairn.client.replica;

import io.cairn.common.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/** The output of {@link MemoryState#save}, split into pieces that each fit into a record. */
record SavedState(Seal seal, List<Bytes> pieces) {
    /**
     * The maximum size of a piece. It is well below the default request size limit, and small enough not to delay other
     * clients' writes.
     */
    static final int PIECE_BYTES = 256 << 10;

    /**
     * The record that follows the pieces and completes a snapshot.
     *
     * @param position the position of the last command that the state includes
     * @param time the time of that command
     * @param bytes sum of the lengths of the pieces
     * @param checksum the CRC-32C of the pieces
     * @param active the name and version of the code that the state requires
     */
    record Seal(long position, Instant time, long bytes, long checksum, StateId active) {
        private static final Bytes FORMAT = Bytes.utf8("cairn snapshot 2");
        private static final int LENGTH = FORMAT.length() + 4 * Long.BYTES;

        static Seal of(long position, Instant time, StateId active, List<Bytes> pieces) {
            CRC32C checksum = new CRC32C();
            pieces.forEach(piece -> checksum.update(piece.unsafeArray()));
            return new Seal(
                    position, time, pieces.stream().mapToLong(Bytes::length).sum(), checksum.getValue(), active);
        }

        /** Decodes a seal. Returns empty if the record is not a seal. */
        static Optional<Seal> decode(Bytes record) {
            if (record.length() < LENGTH || !record.startsWith(FORMAT)) {
                return Optional.empty();
            }
            ByteBuffer in = record.asReadOnlyBuffer().position(FORMAT.length());
            StateId active = StateId.decode(
                            Bytes.unsafeWrap(Arrays.copyOfRange(record.unsafeArray(), LENGTH, record.length())))
                    .orElse(StateId.NONE);
            return Optional.of(
                    new Seal(in.getLong(), Instant.ofEpochMilli(in.getLong()), in.getLong(), in.getLong(), active));
        }

        Bytes encode() {
            Bytes id = active.encode();
            ByteBuffer out = ByteBuffer.allocate(LENGTH + id.length()).put(FORMAT.unsafeArray());
            out.putLong(position)
                    .putLong(time.toEpochMilli())
                    .putLong(bytes)
                    .putLong(checksum)
                    .put(id.unsafeArray());
            return Bytes.unsafeWrap(out.array());
        }
    }

    /** Saves the state. The result has at least one piece. */
    static SavedState of(StateAt<?> current) {
        Pieces pieces = new Pieces();
        try {
            current.state().save(new DataOutputStream(pieces));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot save the state", e);
        }
        pieces.cut();
        return new SavedState(Seal.of(current.position(), current.time(), current.active(), pieces.full), pieces.full);
    }

    boolean matchesSeal() {
        return seal.equals(Seal.of(seal.position(), seal.time(), seal.active(), pieces));
    }

    <S extends MemoryState> StateAt<S> loadInto(S empty) {
        List<ByteArrayInputStream> streams = pieces.stream()
                .map(piece -> new ByteArrayInputStream(piece.unsafeArray()))
                .toList();
        try (DataInputStream in = new DataInputStream(new SequenceInputStream(Collections.enumeration(streams)))) {
            empty.load(in);
            if (in.read() >= 0) {
                throw new IOException("load() read fewer bytes than save() wrote");
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot load the saved state", e);
        }
        if (!seal.active().equals(StateId.NONE)) {
            empty.activate(seal.active().version());
        }
        return new StateAt<>(empty, seal.position(), seal.time(), seal.active());
    }

    private static final class Pieces extends OutputStream {
        private final List<Bytes> full = new ArrayList<>();
        private final ByteBuffer last = ByteBuffer.allocate(PIECE_BYTES);

        @Override
        public void write(int value) {
            makeRoom();
            last.put((byte) value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            for (int done = 0; done < length; ) {
                makeRoom();
                int step = Math.min(length - done, last.remaining());
                last.put(bytes, offset + done, step);
                done += step;
            }
        }

        private void makeRoom() {
            if (!last.hasRemaining()) {
                cut();
            }
        }

        private void cut() {
            byte[] piece = new byte[last.position()];
            last.flip().get(piece).clear();
            full.add(Bytes.unsafeWrap(piece));
        }
    }
}
