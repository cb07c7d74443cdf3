package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Claims an invitation for a data directory. Until the ID is in the Raft configuration, a new claim replaces any
 * earlier claim. After that, a claim from a different directory is rejected.
 *
 * @param claim the random ID of the data directory, never 0
 */
public record ClaimMember(long id, long claim) implements MemberCommand {
    static ClaimMember read(CommandReader in) {
        return new ClaimMember(in.readFixed64(), in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.CLAIM_MEMBER).writeFixed64(id).writeFixed64(claim);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "claim-member";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        Invitation invitation = before.invitation(id);
        if (invitation == null) {
            return Reason.MEMBER_NOT_FOUND;
        }
        return before.configuration().includes(id) && invitation.claim() != claim ? Reason.MEMBER_JOINED : null;
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.editInvitations(all -> all.replaceAll(one -> one.id() == id ? one.claimedBy(claim) : one));
    }
}
