package io.cairn.consensus.restore;

import com.google.protobuf.ByteString;
import io.cairn.common.Majority;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.RestoredCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which restored directories bootstrap a cluster. They must be a majority of the members, and must have the
 * same data.
 */
final class RestoredInitialMembers {
    /**
     * A member's response.
     *
     * @param data the member's restored data; null if its directory is empty
     * @param clockMillis the member's clock, in epoch milliseconds
     */
    record Candidate(String name, long id, @Nullable RestoredData data, long clockMillis) {
        private boolean has(RestoredData wanted) {
            return data != null && data.matches(wanted);
        }
    }

    private final RestoredData local;
    private final List<Candidate> all;
    private final List<Candidate> matching;

    /** @param all every member that the restored data lists, including this member, sorted by name */
    RestoredInitialMembers(RestoredData local, List<Candidate> all) {
        this.local = local;
        this.all = all;
        this.matching = all.stream().filter(candidate -> candidate.has(local)).toList();
    }

    /** Returns the member that proposes the cluster; empty if no majority has this member's data. */
    Optional<String> coordinator() {
        return Majority.isReached(matching.size(), all.size())
                ? Optional.of(matching.get(0).name())
                : Optional.empty();
    }

    /**
     * Builds the proposal for the new cluster. A member without the data is listed under an id that no directory has.
     * Like a member that has lost its disk, it therefore cannot vote before it has fetched the data.
     */
    RestoredCluster propose(LongSupplier unusedIds) {
        long millis = medianClock();
        RestoredCluster.Builder cluster = RestoredCluster.newBuilder()
                .setData(ByteString.copyFrom(local.encode()))
                .setBeganMillis(millis)
                .setFirstRevision(firstRevision(millis));
        Map<String, String> addresses = local.options().members();
        for (Candidate candidate : all) {
            cluster.addFounders(InitialMember.newBuilder()
                    .setName(candidate.name())
                    .setId(candidate.has(local) ? candidate.id() : unusedIds.getAsLong())
                    .setPeerUrl(addresses.get(candidate.name())));
        }
        return cluster.build();
    }

    /**
     * Returns whether the first revision should be derived from the clock, but the clock is too far behind for that.
     */
    boolean clockIsBehind() {
        return local.options().bumpRevision().isEmpty() && !FirstRevision.isAhead(medianClock(), highestRevision());
    }

    private long firstRevision(long millis) {
        return local.options().bumpRevision().stream()
                .map(bump -> Math.addExact(local.contents().revision(), bump))
                .findFirst()
                .orElseGet(() -> FirstRevision.at(millis, highestRevision()));
    }

    /** Returns the median of the members' clocks, so that one wrong clock among three has no effect. */
    private long medianClock() {
        return all.stream().mapToLong(Candidate::clockMillis).sorted().toArray()[all.size() / 2];
    }

    private long highestRevision() {
        return all.stream()
                .mapToLong(candidate ->
                        candidate.data() == null ? 0 : candidate.data().highestRevision())
                .reduce(local.contents().revision(), Math::max);
    }

    /** Describes each member's data for an operator. */
    String differences() {
        RestoredData other = all.stream()
                .map(Candidate::data)
                .filter(data -> data != null && !data.matches(local))
                .findFirst()
                .orElse(null);
        return all.stream()
                .map(c -> c.name() + " has " + describe(c.data(), other))
                .collect(Collectors.joining("; "));
    }

    private String describe(@Nullable RestoredData data, @Nullable RestoredData other) {
        if (data == null) {
            return "an empty data directory";
        }
        return other == null ? data.contents().toString() : data.contrast(data.matches(local) ? other : local);
    }
}
