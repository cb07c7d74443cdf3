package io.cairn.store.machine;

import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.MachineCode;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which code of the state machine runs, and whether it does. Immutable, and equal on all peers.
 *
 * @param kept the code that the cluster keeps, the most recently activated first
 * @param skipped the indexes of the latest entries in which a call stalled, and whose calls no peer runs; oldest first
 * @param agreedIndex the entry at which the peers last continued from one copy of the data; 0 if they never had to
 * @param suspension null unless the state machine is suspended
 */
public record MachineState(
        Source source,
        List<Kept> kept,
        List<Long> skipped,
        long agreedIndex,
        @Nullable Suspension suspension) {
    public static final MachineState NONE = new MachineState(Source.PEERS, List.of(), List.of(), 0, null);

    /** Enough to go back past several bad builds. Jars do not count against the quota, so that a fix always fits. */
    static final int KEPT_MAX = 8;

    /** Each skip needs an operator to resume, so no Raft log has more entries that were skipped. */
    public static final int SKIPPED_MAX = 256;

    /** Where the code comes from. Ordinals serve as codes, so only append new constants. */
    public enum Source {
        /** Each peer runs the instance of its embedding program, if there is a state machine at all. */
        PEERS,
        /** All peers run the first of the kept jars. */
        KEPT,
        /** The first of the kept jars ran in the cluster that this one was restored from. No code runs yet. */
        RESTORED
    }

    /** @param index the entry that last activated the code */
    public record Kept(MachineCode code, long index, long timeMillis) {}

    public MachineState {
        kept = List.copyOf(kept);
        skipped = List.copyOf(skipped);
    }

    /** The kept code that runs; null unless the source is {@link Source#KEPT}. */
    public @Nullable MachineCode active() {
        return source == Source.KEPT ? kept.get(0).code() : null;
    }

    /**
     * The last entry at which an operator changed the code or chose a copy, which closes the case of earlier faults; or
     * 0.
     */
    public long lastChangeIndex() {
        return Math.max(agreedIndex, kept.isEmpty() ? 0 : kept.get(0).index());
    }

    /** Why the state machine runs no commands or timers, although the cluster has one; null if it runs them. */
    public @Nullable Reason obstacle() {
        if (suspension != null) {
            return Reason.MACHINE_SUSPENDED;
        }
        return source == Source.RESTORED ? Reason.NO_STATE_MACHINE : null;
    }

    /** Whether peers are known to have different data. */
    public boolean isDiverged() {
        return suspension != null && suspension.diverged();
    }

    /** Whether a difference between peers after this entry is known and needs no further action. */
    public boolean explainsDifferenceAfter(long index) {
        return isDiverged() || index < agreedIndex;
    }

    /** Whether the operation touches keys or logs that may differ between peers. */
    public boolean fences(Operation operation) {
        return suspension != null && suspension.fence().isTouchedBy(operation);
    }

    MachineState with(@Nullable Suspension next) {
        return new MachineState(source, kept, skipped, agreedIndex, next);
    }

    MachineState with(Source next) {
        return new MachineState(next, kept, skipped, agreedIndex, suspension);
    }

    MachineState activating(Kept next) {
        Stream<Kept> others = kept.stream().filter(old -> !old.code().hasChecksumsOf(next.code()));
        List<Kept> all = Stream.concat(Stream.of(next), others).limit(KEPT_MAX).toList();
        return new MachineState(Source.KEPT, all, skipped, agreedIndex, isDiverged() ? suspension : null);
    }

    MachineState skipping(long index, long timeMillis) {
        List<Long> all = Stream.concat(skipped.stream().skip(skipped.size() < SKIPPED_MAX ? 0 : 1), Stream.of(index))
                .toList();
        return new MachineState(
                source, kept, all, agreedIndex, isDiverged() ? suspension : Suspension.afterStall(index, timeMillis));
    }

    MachineState resuming(long index) {
        return new MachineState(source, kept, skipped, isDiverged() ? index : agreedIndex, null);
    }

    /**
     * The state for a new cluster, all of whose members have the same copy of the data.
     *
     * @param runsCode whether the operator allows the kept code to run
     */
    public MachineState restored(boolean runsCode) {
        List<Kept> relabelled = kept.stream()
                .map(one -> new Kept(one.code().restored(), one.index(), one.timeMillis()))
                .toList();
        MachineState equal = new MachineState(
                source,
                relabelled,
                skipped,
                agreedIndex,
                suspension == null ? null : Suspension.afterStall(suspension.index(), suspension.timeMillis()));
        return source == Source.PEERS ? equal : equal.with(runsCode ? Source.KEPT : Source.RESTORED);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter().writeByte(source.ordinal()).writeVarint(kept.size());
        for (Kept one : kept) {
            one.code().write(out);
            out.writeVarint(one.index()).writeVarint(one.timeMillis());
        }
        out.writeVarint(skipped.size());
        skipped.forEach(out::writeVarint);
        out.writeVarint(agreedIndex);
        if (suspension != null) {
            suspension.write(out);
        }
        return out.toArray();
    }

    static MachineState decode(ByteReader in) {
        return new MachineState(
                Source.values()[in.readByte()],
                in.readList(() -> new Kept(MachineCode.read(in), in.readVarint(), in.readVarint())),
                in.readList(in::readVarint),
                in.readVarint(),
                in.remaining() > 0 ? Suspension.read(in) : null);
    }
}
