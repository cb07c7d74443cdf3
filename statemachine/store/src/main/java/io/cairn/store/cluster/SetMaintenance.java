package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Marks a member as under maintenance, so that no spare replaces it, or removes the mark. Marking is rejected for
 * the voter and the spares of a takeover in progress.
 */
public record SetMaintenance(long id, boolean active) implements MemberCommand {
    static SetMaintenance read(CommandReader in) throws UnknownCommandException {
        return new SetMaintenance(in.readFixed64(), in.readFlag());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.SET_MAINTENANCE).writeFixed64(id).writeFlag(active);
    }

    @Override
    public Terms terms() {
        return new Terms(V1_1, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "set-maintenance";
    }

    @Override
    public @Nullable Reason rejection(ClusterMetadata before) {
        boolean takesPart = id == before.spareTable().vacancy() || before.isTakeoverCandidate(id);
        return before.rejection(id, active && takesPart, Reason.TAKEOVER_CONFLICT);
    }

    @Override
    public ClusterMetadata change(ClusterMetadata before) {
        return before.with(before.spareTable().withMaintenance(id, active));
    }
}
