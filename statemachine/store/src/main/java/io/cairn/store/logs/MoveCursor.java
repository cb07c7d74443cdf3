package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V1_2;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;

/**
 * Moves a cursor forward. The whole command fails with {@link Outcome.Fenced} unless the epoch is the cursor's
 * current epoch.
 *
 * @param epoch the epoch from the outcome of {@link AcquireCursor}
 * @param after the sequence number of the last consumed record
 * @param deadLetter whether the consumer has given up on that record
 */
public record MoveCursor(CursorId cursor, long epoch, long after, boolean deadLetter) implements CursorWrite {
    public MoveCursor(CursorId cursor, long epoch, long after) {
        this(cursor, epoch, after, false);
    }

    static MoveCursor read(CommandReader in, boolean deadLetter) {
        return new MoveCursor(CursorId.read(in), in.readVarint(), in.readVarint(), deadLetter);
    }

    @Override
    public void write(CommandWriter out) {
        cursor.write(out.tag(deadLetter ? LogTags.MOVE_CURSOR_PAST_DEAD_LETTER : LogTags.MOVE_CURSOR));
        out.writeVarint(epoch).writeVarint(after);
    }

    @Override
    public Terms terms() {
        return new Terms(
                deadLetter ? V1_2 : cursor.clusterVersion(),
                new RequiredPermission.Execute(this),
                0,
                STOPS,
                Trait.MOVES_CURSOR);
    }

    @Override
    public String describe() {
        return "move-cursor " + shown(cursor) + " " + after;
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(LogRules.class).change(cursor, cursors -> cursors.move(this));
    }
}
