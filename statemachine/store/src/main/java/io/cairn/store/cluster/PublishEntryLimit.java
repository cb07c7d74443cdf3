package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/**
 * Publishes how much heap a member has for applying one entry. The smallest limit of all members applies from the
 * next entry on.
 */
public record PublishEntryLimit(long member, long bytes) implements Command {
    static PublishEntryLimit read(CommandReader in) {
        return new PublishEntryLimit(in.readFixed64(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.PUBLISH_ENTRY_LIMIT).writeFixed64(member).writeVarint(bytes);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "publish-entry-limit";
    }

    @Override
    public Outcome apply(Scope scope) {
        EntryLimitRow.put(
                scope.rows().meta(), scope.get(ClusterOverlay.class).metadata().configuration(), member, bytes);
        return new Outcome.Published(scope.revision());
    }
}
