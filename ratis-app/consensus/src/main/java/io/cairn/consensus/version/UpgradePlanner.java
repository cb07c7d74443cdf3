package io.cairn.consensus.version;

import static io.cairn.consensus.peer.MemberFeatures.describeMachine;
import static io.cairn.consensus.peer.MemberFeatures.haveSameMachine;
import static io.cairn.consensus.peer.MemberFeatures.machine;

import io.cairn.consensus.UpgradeControl.Plan;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import io.cairn.store.model.Versions;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the versions that an upgrade would activate, and the members that cannot run them.
 *
 * @param listed the members in the replicated state, including those that have not joined yet
 */
record UpgradePlanner(Versions active, List<Member> listed, Responses responses) {
    Plan plan() {
        FeaturesResponse newest = newestMachine();
        Versions target = active.raisedTo(highestClusterVersion(), machine(newest));
        if (target.cluster() == active.cluster() && Objects.equals(target.machine(), active.machine())) {
            return new Plan(active, active, List.of());
        }
        List<String> obstacles = Stream.concat(
                        listed.stream().map(Member::id),
                        responses.members().stream().map(Participant::id))
                .distinct()
                .flatMap(id -> Stream.ofNullable(obstacle(id, target, newest)).map(clause -> name(id) + " " + clause))
                .sorted()
                .toList();
        return new Plan(active, target, obstacles);
    }

    private int highestClusterVersion() {
        return responses.received().values().stream()
                .mapToInt(FeaturesResponse::getClusterVersion)
                .max()
                .orElseThrow();
    }

    /**
     * Returns the features of the member with the newest state machine. Among equal versions, picks the state machine
     * that most members have, so that the deviating member is reported.
     */
    private FeaturesResponse newestMachine() {
        Collection<FeaturesResponse> all = responses.received().values();
        return Collections.max(
                all,
                Comparator.comparingInt(FeaturesResponse::getMachineVersion)
                        .thenComparingLong(one -> all.stream()
                                .filter(other -> haveSameMachine(one, other))
                                .count()));
    }

    /** Describes why the member blocks the upgrade; null if it does not. */
    private @Nullable String obstacle(long id, Versions target, FeaturesResponse newest) {
        FeaturesResponse theirs = responses.received().get(id);
        if (theirs == null) {
            return responses.members().stream().anyMatch(member -> member.id() == id)
                    ? "does not respond; start it, or remove it"
                    : "has not joined yet; start it, or remove it";
        }
        if (theirs.getClusterVersion() < target.cluster()) {
            return "runs a build of cluster version " + theirs.getClusterVersion() + "; upgrade it";
        }
        return Objects.equals(target.machine(), active.machine()) || haveSameMachine(theirs, newest)
                ? null
                : "runs " + describeMachine(theirs) + "; give it " + describeMachine(newest);
    }

    private String name(long id) {
        return listed.stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(Member::name)
                .findFirst()
                .orElse("member " + Long.toHexString(id));
    }
}
