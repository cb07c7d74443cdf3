package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;

/** Deletes a cursor with all its shards. */
public record DeleteCursor(CursorId cursor) implements CursorWrite {
    static DeleteCursor read(CommandReader in) {
        return new DeleteCursor(CursorId.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(LogTags.DELETE_CURSOR));
    }

    @Override
    public Terms terms() {
        return new Terms(cursor.clusterVersion(), new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "delete-cursor " + shown(cursor);
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(LogRules.class).change(cursor, cursors -> cursors.delete(cursor));
    }
}
