package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome.Reason;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Invites a peer. Rejected if the ID or a URL is in use, or if the learner limit is reached.
 *
 * @param id the new member's ID, never 0
 * @param name the name that the operator gave the new member, which may be empty
 * @param learnersMax maximum number of learners, including this one
 */
public record AddMember(long id, String name, List<String> peerUrls, boolean learner, int learnersMax)
        implements MemberCommand {
    private static final int LEARNER = 1;
    private static final int NAMED = 2;

    public AddMember {
        peerUrls = List.copyOf(peerUrls);
    }

    static AddMember read(CommandReader in) throws UnknownCommandException {
        long id = in.readFixed64();
        List<String> peerUrls = in.readTexts();
        int flags = in.readFlags(LEARNER | NAMED);
        int learnersMax = (int) in.readVarint();
        return new AddMember(
                id, (flags & NAMED) == 0 ? "" : in.readText(), peerUrls, (flags & LEARNER) != 0, learnersMax);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.ADD_MEMBER).writeFixed64(id).writeTexts(peerUrls);
        out.writeByte((learner ? LEARNER : 0) | (name.isEmpty() ? 0 : NAMED)).writeVarint(learnersMax);
        if (!name.isEmpty()) {
            out.writeText(name);
        }
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "add-member";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        if (before.find(id).isPresent()) {
            return Reason.MEMBER_ID_EXISTS;
        }
        if (before.allMembers().stream().anyMatch(this::takesUrlOf)) {
            return Reason.PEER_URL_EXISTS;
        }
        return learner && learners(before) >= learnersMax ? Reason.TOO_MANY_LEARNERS : null;
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.editInvitations(all -> all.add(new Invitation(id, name, peerUrls, learner, 0)));
    }

    @Override
    public boolean takesUrlOf(Member member) {
        return member.id() != id && !Collections.disjoint(member.peerUrls(), peerUrls);
    }

    /**
     * Counts the members that were added as learners and are not promoted yet. Voters that are joining or rejoining do
     * not count.
     */
    private static long learners(ClusterMetadata cluster) {
        return cluster.invitations().stream()
                .filter(Invitation::learner)
                .map(invitation -> cluster.member(invitation.id()))
                .filter(row -> row == null || !row.voter())
                .count();
    }
}
