package io.cairn.store.cluster;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import java.util.List;

/** Publishes a peer's name and URLs at each startup. Ignored if the ID is not in the Raft configuration. */
public record PublishMember(long id, String name, List<String> peerUrls, List<String> clientUrls) implements Command {
    public PublishMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    static PublishMember read(CommandReader in) {
        return new PublishMember(in.readFixed64(), in.readText(), in.readTexts(), in.readTexts());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.PUBLISH_MEMBER)
                .writeFixed64(id)
                .writeText(name)
                .writeTexts(peerUrls)
                .writeTexts(clientUrls);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "publish-member " + shown(name);
    }

    @Override
    public Outcome apply(Scope scope) {
        return ClusterOverlay.change(scope, this::change);
    }

    /** Returns the metadata with the published name and URLs. */
    public ClusterMetadata change(ClusterMetadata before) {
        return before.configuration().includes(id)
                ? before.editMember(id, old -> new Member(id, name, peerUrls, clientUrls, old.voter()))
                : before;
    }
}
