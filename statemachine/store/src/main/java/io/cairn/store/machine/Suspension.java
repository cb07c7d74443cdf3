package io.cairn.store.machine;

import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.WriteSet;
import java.util.OptionalLong;

/**
 * A suspension of the state machine, during which it runs neither commands nor timers.
 *
 * @param index the entry at which the suspension began
 * @param diverged true if the peers' data differs, false if a call stalled and the data is equal
 * @param fence the keys and logs that may differ between peers, and that clients must not use
 * @param chosen the {@link Copy#fingerprint} of the copy that the peers continue from; empty until an operator chooses
 */
public record Suspension(long index, long timeMillis, boolean diverged, WriteSet fence, OptionalLong chosen) {
    /**
     * Identifies one peer's data at the start of the suspension. Peers whose data was equal at that point continue to
     * have equal data, because nothing nondeterministic runs during a suspension.
     */
    public record Copy(long fingerprint, long revision, long sequence) {}

    static Suspension afterStall(long index, long timeMillis) {
        return new Suspension(index, timeMillis, false, WriteSet.NONE, OptionalLong.empty());
    }

    /** Returns whether a different copy was chosen, so that a peer with the given copy must fetch the chosen one. */
    public boolean discards(Copy copy) {
        return chosen.isPresent() && chosen.getAsLong() != copy.fingerprint();
    }

    void write(ByteWriter out) {
        fence.write(out.writeVarint(index).writeVarint(timeMillis).writeByte(diverged ? 1 : 0));
        chosen.ifPresent(out::writeFixed64);
    }

    /** Reads a suspension, which must be the last field of its row. */
    static Suspension read(ByteReader in) {
        return new Suspension(
                in.readVarint(),
                in.readVarint(),
                in.readByte() != 0,
                WriteSet.read(in),
                in.remaining() > 0 ? OptionalLong.of(in.readFixed64()) : OptionalLong.empty());
    }
}
