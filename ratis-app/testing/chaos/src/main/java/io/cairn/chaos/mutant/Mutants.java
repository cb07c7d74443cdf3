package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.ReadMutants.ReadWithoutBarrier;
import io.cairn.chaos.mutant.ReadMutants.ReadWithoutQuorum;
import io.cairn.chaos.mutant.ReadMutants.ServesTooEarly;
import io.cairn.chaos.mutant.WriteMutants.DedupeTableNotSaved;
import io.cairn.chaos.mutant.WriteMutants.ImpatientProposers;
import io.cairn.chaos.mutant.WriteMutants.ReplyBeforeCommit;
import java.util.List;
import java.util.stream.Collectors;

/** The list of all mutants. */
public final class Mutants {
    /** The system property that holds the key suffix of the row that the mutant "dropped-write" omits. */
    public static final String DROPPED_KEY = "cairn.mutant.droppedKey";

    private static final List<Mutant> ALL = List.of(
            ReadWithoutBarrier.MUTANT,
            ReadWithoutQuorum.MUTANT,
            ReplyBeforeCommit.MUTANT,
            UnsafeFlush.MUTANT,
            AppliedIndexLags.MUTANT,
            DedupeTableNotSaved.MUTANT,
            LeasesNeverEnd.MUTANT,
            WatchNotResynced.MUTANT,
            WatchForgotten.MUTANT,
            TombstoneDropped.MUTANT,
            ServesTooEarly.MUTANT,
            LogMutants.AppendOutsideSession.MUTANT,
            LogMutants.GuardIgnored.MUTANT,
            LogMutants.ChunkLost.MUTANT,
            LogMutants.CursorNotFenced.MUTANT,
            LogMutants.QueryServedLocally.MUTANT,
            LogMutants.LeadersOwnClock.MUTANT,
            LogMutants.TimerNotRemoved.MUTANT,
            WriteMutants.BatchReversed.MUTANT,
            WriteMutants.DroppedWrite.MUTANT,
            ImpatientProposers.MUTANT);

    private Mutants() {}

    public static List<Mutant> all() {
        return ALL;
    }

    /** @throws IllegalArgumentException if the name is unknown */
    public static Mutant named(String name) {
        return ALL.stream()
                .filter(mutant -> mutant.name().equals(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("unknown mutant " + name + "; expected one of: "
                        + ALL.stream().map(Mutant::name).collect(Collectors.joining(", "))));
    }
}
