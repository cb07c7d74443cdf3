package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;

/**
 * Lets a user who may only read the logs create a cursor, although their retention waits for cursors. If the sender may write the
 * logs, retention waits for that cursor from now on. It has no effect if the cursor exists.
 */
public record ReserveCursor(CursorId cursor) implements CursorWrite {
    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(LogTags.RESERVE_CURSOR));
    }

    @Override
    public Terms terms() {
        return new Terms(V2_1, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "reserve-cursor " + shown(cursor);
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(LogRules.class).change(cursor, cursors -> cursors.reserve(cursor, scope.sender()));
    }
}
