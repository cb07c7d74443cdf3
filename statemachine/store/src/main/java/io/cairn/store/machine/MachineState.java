package io.cairn.store.machine;

import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Outcome.Reason;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The active code of the state machine, and whether it is suspended. Immutable, and equal on all peers.
 *
 * @param kept the code that is stored in the cluster, the most recently activated first
 * @param skipped the indexes of the latest entries in which a call stalled, oldest first. No peer runs the calls of
 *     these entries.
 * @param agreedIndex the index of the entry at which the peers last agreed on one copy of the data, or 0 if they never
 *     diverged
 * @param suspension the current suspension, or null if the state machine is not suspended
 */
public record MachineState(
        Source source,
        List<Kept> kept,
        List<Long> skipped,
        long agreedIndex,
        @Nullable Suspension suspension) {
    public static final MachineState NONE = new MachineState(Source.PEERS, List.of(), List.of(), 0, null);

    /**
     * The maximum number of stored jars, which is enough to roll back past several bad builds. Jars do not count
     * against the quota, so that a fix can always be stored.
     */
    static final int KEPT_MAX = 8;

    /**
     * The maximum number of skipped entries that are recorded. An operator has to resume the state machine after each
     * skip, so in practice the Raft log never contains this many.
     */
    public static final int SKIPPED_MAX = 256;

    /** Where the code comes from. Ordinals serve as codes, so only append new constants. */
    public enum Source {
        /** Each peer runs the instance of its embedding application, if there is a state machine at all. */
        PEERS,
        /** All peers run the first of the stored jars. */
        KEPT,
        /** No code runs yet. The first of the stored jars ran in the cluster that this cluster was restored from. */
        RESTORED
    }

    /**
     * Code that is stored in the cluster.
     *
     * @param index the entry that last activated the code
     */
    public record Kept(MachineCode code, long index, long timeMillis) {}

    public MachineState {
        kept = List.copyOf(kept);
        skipped = List.copyOf(skipped);
    }

    /** Returns the stored code that is active, or null unless the source is {@link Source#KEPT}. */
    public @Nullable MachineCode active() {
        return source == Source.KEPT ? kept.get(0).code() : null;
    }

    /**
     * Returns the index of the last entry at which an operator changed the code or chose a copy of the data, or 0 if
     * there is none. Faults before that entry count as resolved.
     */
    public long lastChangeIndex() {
        return Math.max(agreedIndex, kept.isEmpty() ? 0 : kept.get(0).index());
    }

    /** Returns why the cluster's state machine does not run commands or timers, or null if it runs them. */
    public @Nullable Reason obstacle() {
        if (suspension != null) {
            return Reason.MACHINE_SUSPENDED;
        }
        return source == Source.RESTORED ? Reason.NO_STATE_MACHINE : null;
    }

    /** Returns whether peers are known to have different data. */
    public boolean isDiverged() {
        return suspension != null && suspension.diverged();
    }

    /**
     * Returns whether a difference in the peers' data after this entry has already been handled. That is the case if
     * the state machine is suspended because of a divergence, or if the peers agreed on one copy of the data at a later
     * entry.
     */
    public boolean explainsDifferenceAfter(long index) {
        return isDiverged() || index < agreedIndex;
    }

    /** Returns whether a request with this permission uses keys or logs that may differ between peers. */
    public boolean fences(RequiredPermission permission) {
        return suspension != null
                && permission instanceof RequiredPermission.Execute execute
                && execute.operation().touches(suspension.fence()::overlaps);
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
     * Returns the state for a new cluster, all of whose members have the same copy of the data.
     *
     * @param runsCode whether the operator allows the stored code to run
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

    /**
     * Returns the state for a cluster whose Raft log starts over at the given index. An index of the old Raft log would
     * refer to an unrelated entry of the new one, so all earlier events count as having happened at that index.
     */
    public MachineState inNewRaftLog(long firstIndex) {
        List<Kept> renumbered = kept.stream()
                .map(one -> new Kept(one.code(), firstIndex, one.timeMillis()))
                .toList();
        return new MachineState(
                source,
                renumbered,
                List.of(),
                0,
                suspension == null ? null : Suspension.afterStall(firstIndex, suspension.timeMillis()));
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
