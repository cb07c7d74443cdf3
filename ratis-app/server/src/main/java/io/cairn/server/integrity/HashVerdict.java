package io.cairn.server.integrity;

import io.cairn.common.Majority;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The verdict on one member after comparing all members' hashes of the same state. Only voters count toward a majority.
 */
public sealed interface HashVerdict {
    /** A majority has this peer's hash. */
    record Confirmed() implements HashVerdict {}

    /**
     * This peer has diverged from the majority.
     *
     * @param majority the IDs of the voters that agree on a different hash
     */
    record Diverged(Set<Long> majority) implements HashVerdict {}

    /** A voter has another hash, and no majority agrees on any hash. */
    record Disputed() implements HashVerdict {}

    /** Too few voters have responded, and all of them have this peer's hash. */
    record Unknown() implements HashVerdict {}

    /**
     * Returns the verdict on the member {@code self}.
     *
     * @param hashByMember the hashes of the members that have responded; must include {@code self}
     */
    static HashVerdict of(long self, Map<Long, ?> hashByMember, Set<Long> voters) {
        Object own = Objects.requireNonNull(hashByMember.get(self));
        Map<Object, Set<Long>> votes = new HashMap<>();
        hashByMember.forEach((member, hash) -> {
            if (voters.contains(member)) {
                votes.computeIfAbsent(hash, none -> new TreeSet<>()).add(member);
            }
        });
        for (Map.Entry<Object, Set<Long>> agreeing : votes.entrySet()) {
            if (Majority.isReached(agreeing.getValue().size(), voters.size())) {
                return agreeing.getKey().equals(own) ? new Confirmed() : new Diverged(agreeing.getValue());
            }
        }
        return votes.keySet().stream().allMatch(own::equals) ? new Unknown() : new Disputed();
    }
}
