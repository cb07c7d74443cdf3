package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V1_2;
import static io.cairn.store.model.ClusterVersion.V2_0;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Outcome;
import java.util.Locale;

/** A step of the consumers that share a cursor by means of leases, or of an operator. {@code log.proto} describes each. */
public sealed interface ClaimCursor extends CursorWrite {
    /** The steps share one encoding, in which they differ by these ordinals. */
    enum Step {
        CREATE,
        ACQUIRE,
        REQUEST,
        RELEASE,
        FAIL,
        SKIP_REMOVED,
        PROTECT
    }

    /** Creates all shards after a sequence number, or splits them. */
    record Create(CursorId cursor, long after, String tag) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.CREATE, after, tag);
        }

        @Override
        public Terms terms() {
            return new Terms(tag.isEmpty() ? V1_2 : V2_0, new RequiredPermission.Execute(this), 0, STOPS);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.create(this, scope.sender()));
        }
    }

    /** Takes a shard that no other lease holds or has requested. */
    record Acquire(CursorId cursor, long lease, String tag) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.ACQUIRE, lease, tag);
        }

        @Override
        public Terms terms() {
            return new Terms(tag.isEmpty() ? V1_2 : V2_0, new RequiredPermission.Execute(this), 0, STOPS);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.acquire(this, scope.sender()));
        }
    }

    /** Makes a lease the successor. */
    record Request(CursorId cursor, long lease) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.REQUEST, lease, "");
        }

        @Override
        public Terms terms() {
            return new Terms(V1_2, new RequiredPermission.Execute(this), 0, STOPS);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.request(this));
        }
    }

    /** Frees a shard. */
    record Release(CursorId cursor, long lease) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.RELEASE, lease, "");
        }

        @Override
        public Terms terms() {
            return new Terms(V1_2, new RequiredPermission.Execute(this), 0, STOPS);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.release(this));
        }
    }

    /** Counts a failed attempt. */
    record Fail(CursorId cursor, long epoch) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.FAIL, epoch, "");
        }

        @Override
        public Terms terms() {
            return new Terms(V1_2, new RequiredPermission.Execute(this), 0, STOPS);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.fail(this));
        }
    }

    /** Accepts all removals so far, and moves the shards that are before a sequence number. */
    record SkipRemoved(CursorId cursor, long after) implements ClaimCursor {
        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.SKIP_REMOVED, after, "");
        }

        @Override
        public Terms terms() {
            return new Terms(V2_0, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
        }

        @Override
        public Outcome apply(Scope scope) {
            LogRules logs = scope.get(LogRules.class);
            return logs.change(cursor, cursors -> logs.queues().skipRemoved(cursors.skipRemoved(this)));
        }
    }

    /** Makes retention wait for the cursor. The padding fills the place of the other steps' number. */
    record Protect(CursorId cursor, long padding) implements ClaimCursor {
        public Protect(CursorId cursor) {
            this(cursor, 0);
        }

        @Override
        public void write(CommandWriter out) {
            ClaimCursor.write(out, cursor, Step.PROTECT, padding, "");
        }

        @Override
        public Terms terms() {
            return new Terms(V2_0, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
        }

        @Override
        public Outcome apply(Scope scope) {
            return scope.get(LogRules.class).change(cursor, cursors -> cursors.protect(this, scope.sender()));
        }
    }

    @Override
    default String describe() {
        String step = this instanceof SkipRemoved
                ? "skip_removed"
                : getClass().getSimpleName().toLowerCase(Locale.ROOT);
        return "claim-cursor " + shown(cursor()) + " " + step;
    }

    static ClaimCursor read(CommandReader in, boolean isTagged) throws UnknownCommandException {
        CursorId cursor = CursorId.read(in);
        Step step = in.readConstant(Step.values());
        long number = in.readFixed64();
        String tag = isTagged ? in.readText() : "";
        return switch (step) {
            case CREATE -> new Create(cursor, number, tag);
            case ACQUIRE -> new Acquire(cursor, number, tag);
            case REQUEST -> new Request(cursor, number);
            case RELEASE -> new Release(cursor, number);
            case FAIL -> new Fail(cursor, number);
            case SKIP_REMOVED -> new SkipRemoved(cursor, number);
            case PROTECT -> new Protect(cursor, number);
        };
    }

    private static void write(CommandWriter out, CursorId cursor, Step step, long number, String tag) {
        cursor.write(out.tag(tag.isEmpty() ? LogTags.CLAIM_CURSOR : LogTags.CLAIM_TAGGED_CURSOR))
                .writeByte(step.ordinal())
                .writeFixed64(number);
        if (!tag.isEmpty()) {
            out.writeText(tag);
        }
    }
}
