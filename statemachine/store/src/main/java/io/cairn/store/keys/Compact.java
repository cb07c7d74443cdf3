package io.cairn.store.keys;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;

/**
 * Makes all revisions before this one unreadable; their rows are deleted in the background.
 *
 * @param automatic whether a peer initiated the compaction, in which case no permission is needed
 */
public record Compact(long revision, boolean automatic) implements Command {
    public Compact(long revision) {
        this(revision, false);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(automatic ? KeyTags.AUTOMATIC_COMPACT : KeyTags.COMPACT).writeVarint(revision);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, automatic ? PEER_OR_ADMIN : ADMIN, 0, STOPS);
    }

    @Override
    public String describe() {
        return "compact " + revision;
    }

    @Override
    public Outcome apply(Scope scope) {
        KeyOverlay keys = scope.get(KeyOverlay.class);
        require(revision > keys.compactedRevision(), Reason.COMPACTED);
        require(revision <= keys.revision(), Reason.FUTURE_REVISION);
        keys.compact(revision);
        return new Outcome.Compacted(keys.revision());
    }
}
