package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Makes a learner a spare. Rejected for a voter. While a voter is being replaced, a spare that could replace it
 * cannot become an ordinary learner again.
 *
 * @param afterMillis how long a voter must be down before the spare replaces it, or 0 to make the spare an ordinary
 *     learner again
 */
public record SetSpare(long id, long afterMillis) implements MemberCommand {
    static SetSpare read(CommandReader in) {
        return new SetSpare(in.readFixed64(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.SET_SPARE).writeFixed64(id).writeVarint(afterMillis);
    }

    @Override
    public Terms terms() {
        return new Terms(V1_1, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "set-spare";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        return afterMillis > 0
                ? before.rejection(id, before.find(id).filter(Member::voter).isPresent(), Reason.MEMBER_VOTES)
                : before.rejection(id, before.isTakeoverCandidate(id), Reason.TAKEOVER_CONFLICT);
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.with(before.spareTable().withSpare(id, afterMillis));
    }
}
