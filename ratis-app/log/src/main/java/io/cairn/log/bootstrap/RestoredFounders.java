package io.cairn.log.bootstrap;

import com.google.protobuf.ByteString;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.RestoredCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Decides which restored directories found a cluster: a majority of the members, with the same data. */
final class RestoredFounders {
    /**
     * A member's response.
     *
     * @param data null if its directory is empty
     * @param clockMillis its time, in epoch milliseconds
     */
    record Candidate(String name, long id, @Nullable RestoredData data, long clockMillis) {
        private boolean has(RestoredData wanted) {
            return data != null && data.matches(wanted);
        }
    }

    private final RestoredData own;
    private final List<Candidate> all;
    private final List<Candidate> alike;

    /** @param all every member that the data names, by name, this one included */
    RestoredFounders(RestoredData own, List<Candidate> all) {
        this.own = own;
        this.all = all;
        this.alike = all.stream().filter(candidate -> candidate.has(own)).toList();
    }

    /** The member that proposes the cluster; empty if no majority has this member's data. */
    Optional<String> decider() {
        return alike.size() > all.size() / 2 ? Optional.of(alike.get(0).name()) : Optional.empty();
    }

    /**
     * A member without the data is listed under an id that no directory has. It thus cannot vote before it has fetched
     * the data, as after the loss of its disk.
     */
    RestoredCluster propose(LongSupplier unusedIds) {
        long millis = medianClock();
        RestoredCluster.Builder cluster = RestoredCluster.newBuilder()
                .setData(ByteString.copyFrom(own.encode()))
                .setBeganMillis(millis)
                .setFirstRevision(firstRevision(millis));
        Map<String, String> addresses = own.options().members();
        for (Candidate candidate : all) {
            cluster.addFounders(InitialMember.newBuilder()
                    .setName(candidate.name())
                    .setId(candidate.has(own) ? candidate.id() : unusedIds.getAsLong())
                    .setPeerUrl(addresses.get(candidate.name())));
        }
        return cluster.build();
    }

    /** Whether the first revision should come from the clock but cannot. */
    boolean clockIsBehind() {
        return own.options().bumpRevision().isEmpty() && !FirstRevision.isAhead(medianClock(), highestRevision());
    }

    private long firstRevision(long millis) {
        return own.options().bumpRevision().stream()
                .map(bump -> Math.addExact(own.contents().revision(), bump))
                .findFirst()
                .orElseGet(() -> FirstRevision.at(millis, highestRevision()));
    }

    /** One wrong clock among three has no effect. */
    private long medianClock() {
        return all.stream().mapToLong(Candidate::clockMillis).sorted().toArray()[all.size() / 2];
    }

    private long highestRevision() {
        return all.stream()
                .mapToLong(candidate ->
                        candidate.data() == null ? 0 : candidate.data().highestRevision())
                .reduce(own.contents().revision(), Math::max);
    }

    /** What each member has, for an operator. */
    String differences() {
        RestoredData other = all.stream()
                .map(Candidate::data)
                .filter(data -> data != null && !data.matches(own))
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
        return other == null ? data.contents().toString() : data.contrast(data.matches(own) ? other : own);
    }
}
