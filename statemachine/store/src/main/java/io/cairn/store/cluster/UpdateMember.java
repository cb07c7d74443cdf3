package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome.Reason;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes a member's advertised peer URLs. */
public record UpdateMember(long id, List<String> peerUrls) implements MemberCommand {
    public UpdateMember {
        peerUrls = List.copyOf(peerUrls);
    }

    static UpdateMember read(CommandReader in) {
        return new UpdateMember(in.readFixed64(), in.readTexts());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.UPDATE_MEMBER).writeFixed64(id).writeTexts(peerUrls);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "update-member";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        return before.rejection(id, before.allMembers().stream().anyMatch(this::takesUrlOf), Reason.PEER_URL_EXISTS);
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.editInvitations(all -> all.replaceAll(one -> one.id() == id ? one.at(peerUrls) : one))
                .editMember(id, old -> new Member(id, old.name(), peerUrls, old.clientUrls(), old.voter()));
    }

    @Override
    public boolean takesUrlOf(Member member) {
        return member.id() != id && !Collections.disjoint(member.peerUrls(), peerUrls);
    }
}
