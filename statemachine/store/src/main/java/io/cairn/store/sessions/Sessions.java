package io.cairn.store.sessions;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequestId;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.entry.Owners;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Tenant;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.TableOverlay;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Client sessions, as in section 6.3 of the Raft dissertation. Each session records its last write and that write's
 * outcome. After a pipelined write, it also records the outcomes of the earlier writes that may still be in flight. Slots are allocated round-robin, evicting the oldest session, so no clock is needed. A user who has used up
 * their share of the slots evicts only their own sessions.
 *
 * <pre>
 * session.next     varint: the slot that is taken next
 * session.SLOT     nonce:fixed64 user sequence:varint outcome*     newest first; see {@link OutcomeCodec}
 * local.session.SLOT   nonce:fixed64 user sequence:varint outcome     for a batch, or a write that calls the state machine
 * </pre>
 */
public final class Sessions {
    /**
     * The number of session slots. A client needs one slot per in-flight write. The number must be equal on all peers,
     * so it is not configurable.
     */
    static final int SLOTS = 16_384;

    /**
     * The maximum size of a stored outcome. It is enough for a transaction that returns a few small keys, and amounts to
     * 64 MiB for all slots. For a batch, the limit applies to each result.
     */
    static final int OUTCOME_BYTES_MAX = 4096;

    /** The maximum size of the stored results of one batch, which is enough for 256 results of any permitted size. */
    static final int BATCH_BYTES_MAX = 256 * OUTCOME_BYTES_MAX;

    private static final Bytes NEXT = Bytes.utf8("session.next");

    /** The rows of all slots. */
    static final KeyRange ROWS = new KeyRange(key(0), Bytes.utf8("session.:"));

    private static final Owners OWNERS = new Owners("session");

    private final Scope scope;
    private final TableOverlay meta;
    private final EntryBudget budget;
    private final String user;

    /** Creates an instance for one command. */
    public Sessions(Scope scope) {
        this.scope = scope;
        this.meta = scope.rows().meta();
        this.budget = scope.budget();
        this.user = scope.sender().user();
    }

    /** Opens a session in the next slot, and evicts the session that had that slot. */
    Outcome open(long nonce) {
        Tenant tenant = scope.sender().tenant();
        byte[] next = meta.row(NEXT);
        long slot = slotFor(tenant, next == null ? 0 : ByteReader.parseRow(next, ByteReader::readVarint));
        OWNERS.remove(meta, slot);
        OWNERS.add(meta, slot, tenant);
        meta.put(NEXT, new ByteWriter().writeVarint((slot + 1) % SLOTS).toArray());
        save(slot, new Row(nonce, user, 0, List.of()));
        return new Outcome.SessionOpened(scope.revision(), slot);
    }

    private long slotFor(Tenant tenant, long next) {
        if (tenant.kind() != Tenant.Kind.USER || tenant.mayHold(OWNERS.count(meta, tenant.user()) + 1, 0, SLOTS)) {
            return next;
        }
        return LongStream.range(next, next + SLOTS)
                .map(slot -> slot % SLOTS)
                .filter(slot -> tenant.user().equals(OWNERS.of(meta, slot)))
                .findFirst()
                .orElse(next);
    }

    /**
     * Applies a write unless the session has seen it.
     *
     * @param apply the function that applies the write; it throws to reject the write, which is then not recorded
     */
    public Outcome write(RequestId id, Operation write, Supplier<Outcome> apply) {
        Row row = load(key(id.slot()));
        if (row == null || !row.admits(id, user)) {
            return new Outcome.SessionExpired(scope.revision());
        }
        if (id.sequence() <= row.sequence()) {
            return repeat(write, row.outcomes().isEmpty() ? localOutcome(id) : row.outcomeOf(id));
        }
        Terms terms = write.terms();
        if (terms.has(Trait.COMBINES_REQUESTS) || terms.has(Trait.CALLS_MACHINE)) {
            return submit(id, apply);
        }
        Outcome outcome = apply.get();
        save(id.slot(), row.next(id, outcome));
        return outcome;
    }

    /** Returns the outcome of a retry, given the outcome of the first attempt, or null if that was too large to store. */
    private Outcome repeat(Operation write, @Nullable Outcome first) {
        if (first == null) {
            return new Outcome.AlreadyApplied(scope.revision());
        }
        return isOutcomeOf(write, first)
                ? first
                : new Outcome.Failed(
                        scope.revision(), new Rejection("the request id was already used for another kind of write"));
    }

    /**
     * Applies a batch, or a write that calls the state machine. The outcome is stored in one of the {@link LocalRows}, whose size
     * may differ between peers and therefore must not count against the budget. The session's own row is charged before
     * the write runs. Charging it afterwards could fail when the parts of a batch can no longer be rolled back.
     */
    private Outcome submit(RequestId id, Supplier<Outcome> apply) {
        byte[] row = new Row(id.nonce(), user, id.sequence(), List.of()).encode();
        budget.take(row.length);
        Outcome outcome = apply.get();
        meta.put(key(id.slot()), row);
        meta.put(
                localKey(id.slot()),
                new Row(id.nonce(), user, id.sequence(), List.of(withoutLargeResults(outcome))).encode());
        return outcome;
    }

    /**
     * Returns whether an outcome can belong to this kind of write. Any write can fail, so only a successful outcome
     * identifies the kind.
     */
    private static boolean isOutcomeOf(Operation write, Outcome outcome) {
        return write.result().isInstance(outcome) || outcome instanceof Outcome.Failure;
    }

    /**
     * Returns the outcome to store. A result that is too large is omitted, but the outcome still shows whether each
     * command succeeded.
     */
    private static Outcome withoutLargeResults(Outcome outcome) {
        if (!(outcome instanceof Outcome.Submitted batch)) {
            return OutcomeCodec.size(outcome) <= OUTCOME_BYTES_MAX
                    ? outcome
                    : new Outcome.AlreadyApplied(outcome.revision());
        }
        List<Outcome> kept = new ArrayList<>(batch.outcomes().size());
        long bytes = 0;
        for (Outcome part : batch.outcomes()) {
            long size = OutcomeCodec.size(part);
            boolean failed = part instanceof Outcome.Failure;
            boolean fits = size <= OUTCOME_BYTES_MAX && bytes + size <= BATCH_BYTES_MAX;
            bytes += fits && !failed ? size : 0;
            kept.add(fits || failed ? part : new Outcome.AlreadyApplied(part.revision()));
        }
        return new Outcome.Submitted(batch.revision(), kept);
    }

    private @Nullable Outcome localOutcome(RequestId id) {
        budget.take(OUTCOME_BYTES_MAX);
        byte[] stored = meta.row(localKey(id.slot()));
        Row row = stored == null ? null : ByteReader.parseRow(stored, Row::read);
        return row != null && row.nonce() == id.nonce() && row.sequence() == id.sequence() ? row.outcomeOf(id) : null;
    }

    private @Nullable Row load(Bytes key) {
        byte[] row = meta.row(key);
        if (row == null) {
            return null;
        }
        budget.take(row.length);
        return ByteReader.parseRow(row, Row::read);
    }

    private void save(long slot, Row row) {
        byte[] bytes = row.encode();
        budget.take(bytes.length);
        meta.put(key(slot), bytes);
    }

    /** Changes the outcomes of the session with a key of {@link #ROWS}. */
    static void replaceOutcomes(TableOverlay meta, Bytes key, UnaryOperator<Outcome> change) {
        for (Bytes each : List.of(key, Bytes.utf8(LocalRows.META_PREFIX + key.text()))) {
            byte[] stored = meta.row(each);
            if (stored != null) {
                Row row = ByteReader.parseRow(stored, Row::read);
                row.outcomes().replaceAll(change);
                if (!Arrays.equals(stored, row.encode())) {
                    meta.put(each, row.encode());
                }
            }
        }
    }

    private static Bytes key(long slot) {
        return Bytes.utf8("session." + slot);
    }

    private static Bytes localKey(long slot) {
        return Bytes.utf8(LocalRows.META_PREFIX + "session." + slot);
    }

    /** @param outcomes the outcomes of the write {@code sequence} and of the writes before it, newest first */
    private record Row(long nonce, String user, long sequence, List<Outcome> outcomes) {
        /** Returns whether the write is a retry that this row can answer, or a new write that may be applied now. */
        boolean admits(RequestId id, String caller) {
            if (id.nonce() != nonce || !caller.equals(user) || id.sequence() < 1) {
                return false;
            }
            if (id.sequence() <= sequence) {
                return sequence - id.sequence() < Math.max(1, outcomes.size());
            }
            return !id.pipelined()
                    || id.sequence() == sequence + 1
                            && !outcomes.isEmpty()
                            && outcomes.get(0) instanceof Outcome.Appended;
        }

        Outcome outcomeOf(RequestId id) {
            return outcomes.get((int) (sequence - id.sequence()));
        }

        /** Returns the row after a new write. */
        Row next(RequestId id, Outcome outcome) {
            List<Outcome> kept = new ArrayList<>();
            if (OutcomeCodec.size(outcome) <= OUTCOME_BYTES_MAX) {
                kept.add(outcome);
                kept.addAll(outcomes.subList(
                        0, id.pipelined() ? Math.min(outcomes.size(), RequestId.IN_FLIGHT_MAX - 1) : 0));
            }
            return new Row(nonce, user, id.sequence(), kept);
        }

        static Row read(ByteReader in) {
            Row row = new Row(in.readFixed64(), in.readText(), in.readVarint(), new ArrayList<>());
            while (in.remaining() > 0) {
                row.outcomes.add(OutcomeCodec.read(in));
            }
            return row;
        }

        byte[] encode() {
            ByteWriter out =
                    new ByteWriter().writeFixed64(nonce).writeText(user).writeVarint(sequence);
            outcomes.forEach(outcome -> OutcomeCodec.write(out, outcome));
            return out.toArray();
        }
    }
}
