package io.cairn.store.session;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command.OpenSession;
import io.cairn.store.command.Command.RequestId;
import io.cairn.store.command.Outcome;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.engine.Overlay;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Client sessions, as in section 6.3 of the Raft dissertation: each records its last write and that write's outcome.
 * Slots are allocated round-robin, evicting the oldest session, so no clock is needed.
 *
 * <pre>
 * session.next     varint: the slot that is taken next
 * session.SLOT     nonce:fixed64 user sequence:varint outcome?     see {@link OutcomeCodec}
 * </pre>
 */
public final class Sessions {
    /**
     * The number of session slots. A client needs one slot per in-flight write. The number must be equal on all peers,
     * so it is not configurable.
     */
    static final int SLOTS = 16_384;

    /** Enough for a transaction that returns a few small keys; all slots together stay within 64 MiB. */
    static final int OUTCOME_BYTES_MAX = 4096;

    private static final Bytes NEXT = Bytes.utf8("session.next");

    private final Overlay state;
    private final LongConsumer budget;
    private final RecentRejections rejections;

    /** @param budget a callback that is charged with the heap bytes that a row is about to use; may throw */
    public Sessions(Overlay state, LongConsumer budget, RecentRejections rejections) {
        this.rejections = rejections;
        this.state = state;
        this.budget = budget;
    }

    /** @param user empty if unauthenticated */
    public Outcome open(OpenSession open, String user) {
        byte[] next = state.meta().row(NEXT);
        long slot = next == null ? 0 : MetaRows.parse(next, ByteReader::readVarint);
        state.meta().put(NEXT, new ByteWriter().writeVarint((slot + 1) % SLOTS).toArray());
        save(slot, new Row(open.nonce(), user, 0, null));
        return new Outcome.SessionOpened(state.revision(), slot);
    }

    /**
     * Applies a write unless the session has seen it.
     *
     * @param apply the function that applies the write; it throws to reject the write, which is then not recorded
     */
    public Outcome write(RequestId id, String user, Supplier<Outcome> apply) {
        Row row = load(id.slot());
        if (row == null || !row.admits(id, user)) {
            return new Outcome.SessionExpired(state.revision());
        }
        if (id.sequence() == row.sequence()) {
            return row.outcome() == null
                    ? new Outcome.AlreadyApplied(state.revision())
                    : rejections.explain(id, row.outcome());
        }
        Outcome outcome = apply.get();
        boolean fits = OutcomeCodec.size(outcome) <= OUTCOME_BYTES_MAX;
        save(id.slot(), new Row(id.nonce(), user, id.sequence(), fits ? outcome : null));
        rejections.remember(id, outcome);
        return outcome;
    }

    private @Nullable Row load(long slot) {
        byte[] row = state.meta().row(key(slot));
        if (row == null) {
            return null;
        }
        budget.accept(row.length);
        return MetaRows.parse(row, Row::read);
    }

    private void save(long slot, Row row) {
        byte[] bytes = row.encode();
        budget.accept(bytes.length);
        state.meta().put(key(slot), bytes);
    }

    private static Bytes key(long slot) {
        return Bytes.utf8("session." + slot);
    }

    private record Row(
            long nonce,
            String user,
            long sequence,
            @Nullable Outcome outcome) {
        boolean admits(RequestId id, String caller) {
            return id.nonce() == nonce && caller.equals(user) && id.sequence() >= Math.max(1, sequence);
        }

        static Row read(ByteReader in) {
            return new Row(
                    in.readFixed64(),
                    in.readText(),
                    in.readVarint(),
                    in.remaining() > 0 ? OutcomeCodec.read(in) : null);
        }

        byte[] encode() {
            ByteWriter out =
                    new ByteWriter().writeFixed64(nonce).writeText(user).writeVarint(sequence);
            if (outcome != null) {
                OutcomeCodec.write(out, outcome);
            }
            return out.toArray();
        }
    }
}
