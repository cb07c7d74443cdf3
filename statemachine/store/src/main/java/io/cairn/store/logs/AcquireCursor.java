package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;

import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;
import java.util.OptionalLong;

/**
 * Makes the caller the cursor's only consumer. A new cursor starts before the oldest record. Unless the cursor is
 * reset, the command fails with {@link Outcome.Gap} if records were removed before the cursor consumed them, and is
 * rejected while a lease holds the cursor.
 *
 * @param resetAfter the sequence number to reset the cursor to, or empty to leave the cursor where it is. A reset moves all shards, and is the only way in which this command can change a cursor with shards */
public record AcquireCursor(CursorId cursor, OptionalLong resetAfter) implements CursorWrite {
    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(resetAfter.isEmpty() ? LogTags.ACQUIRE_CURSOR : LogTags.RESET_CURSOR));
        resetAfter.ifPresent(out::writeVarint);
    }

    @Override
    public Terms terms() {
        return new Terms(cursor.clusterVersion(), new RequiredPermission.Execute(this), 0, STOPS)
                .withIf(resetAfter.isPresent(), Trait.AUDITED);
    }

    @Override
    public String describe() {
        return resetAfter.isEmpty()
                ? "acquire-cursor " + shown(cursor)
                : "reset-cursor " + shown(cursor) + " " + resetAfter.getAsLong();
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(LogRules.class).change(cursor, cursors -> cursors.acquire(this, scope.sender()));
    }
}
