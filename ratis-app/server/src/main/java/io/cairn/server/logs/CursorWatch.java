package io.cairn.server.logs;

import io.cairn.server.rpc.Caller;
import io.cairn.store.View;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Tenant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Detects that the shards of a cursor have changed hands, so that its consumers need not poll. Not thread-safe. */
final class CursorWatch {
    /** The epoch reveals a holder that has come and gone between two checks. */
    private record Claim(long epoch, long holder, long successor) {}

    private final CursorId cursor;
    private final Tenant tenant;
    private @Nullable List<Claim> claims;
    private @Nullable EntryId checked;

    CursorWatch(CursorId cursor, Tenant tenant) {
        this.cursor = cursor;
        this.tenant = tenant;
    }

    Tenant tenant() {
        return tenant;
    }

    /** Returns whether the claims differ from those of the last call. Throws if the caller may not read them. */
    boolean hasChanged(View view, Caller caller) {
        if (view.lastEntry().equals(checked)) {
            return false;
        }
        checked = view.lastEntry();
        caller.check(view, LogRequests.toRead(cursor.logs()));
        List<Claim> previous = claims;
        claims = LogResponses.shards(view, cursor).getShardsList().stream()
                .map(shard -> new Claim(shard.getChecked(), shard.getHolder(), shard.getSuccessor()))
                .toList();
        return !claims.equals(previous);
    }
}
