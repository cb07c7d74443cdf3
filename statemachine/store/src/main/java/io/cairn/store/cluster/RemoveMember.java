package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/** Withdraws a pending invitation. A member that has joined is removed by a configuration entry instead. */
public record RemoveMember(long id) implements MemberCommand {
    static RemoveMember read(CommandReader in) {
        return new RemoveMember(in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.REMOVE_MEMBER).writeFixed64(id);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "remove-member";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        if (before.configuration().includes(id)) {
            return Reason.MEMBER_JOINED;
        }
        return before.invitation(id) == null ? Reason.MEMBER_NOT_FOUND : null;
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.editInvitations(all -> all.removeIf(one -> one.id() == id));
    }
}
