package io.cairn.consensus.membership;

import io.cairn.consensus.health.ClusterHealth;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Looks up members in the applied state, which can be an entry or two behind the configuration in the Raft log. */
public record MemberTable(ClusterState state) {
    Optional<Member> member(long id) {
        return state.members().stream().filter(member -> member.id() == id).findFirst();
    }

    Optional<Invitation> invitation(long id) {
        return state.invitations().stream().filter(i -> i.id() == id).findFirst();
    }

    /** Returns each of the members that are not available, mapped to a sentence with its name and its problem. */
    static Map<Long, String> problems(ClusterHealth health) {
        MemberTable table = new MemberTable(health.cluster());
        Map<Long, String> problems = new HashMap<>();
        for (long id : health.configuration().memberIds()) {
            health.member(id).problem().ifPresent(problem -> problems.put(id, table.label(id) + " " + problem));
        }
        return problems;
    }

    /** Returns the name that the member's peer published after it had joined; empty until then. */
    String publishedName(long id) {
        return member(id).map(Member::name).orElse("");
    }

    /**
     * Returns a name for the member in messages. This is its published name, or else the name that it was added with,
     * or else its id.
     */
    public String label(long id) {
        return Optional.of(publishedName(id))
                .filter(name -> !name.isEmpty())
                .or(() -> invitation(id).map(Invitation::name))
                .filter(name -> !name.isEmpty())
                .orElse(Long.toHexString(id));
    }
}
