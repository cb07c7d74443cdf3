package io.cairn.store.command;

import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Principal;
import org.jspecify.annotations.Nullable;

/**
 * A command as the Raft log carries it.
 *
 * @param by the user as whom the command is authorized when it is applied, or null if it has none
 * @param id the ID under which the command is applied only once, even if several peers propose it, or null. Only an {@link Operation} can have one.
 */
public record Envelope(
        Command command, @Nullable Principal by, @Nullable RequestId id) {
    // This is not a compact constructor, because javac would then leave the annotations out of the class file, where
    // NullAway looks for them.
    public Envelope(Command command, @Nullable Principal by, @Nullable RequestId id) {
        if (id != null && !(command instanceof Operation)) {
            throw new IllegalArgumentException(
                    "not a write of keys: " + command.getClass().getSimpleName());
        }
        this.command = command;
        this.by = by;
        this.id = id;
    }

    /** Returns an envelope without a user and a request ID. */
    public static Envelope of(Command command) {
        return new Envelope(command, null, null);
    }

    public Envelope with(@Nullable Principal user) {
        return new Envelope(command, user, id);
    }

    public Envelope with(RequestId request) {
        return new Envelope(command, by, request);
    }

    /** Returns the name of the user, or an empty string if there is none. */
    public String user() {
        return by == null ? "" : by.user();
    }

    /** Returns the {@link ClusterVersion} from which this envelope may enter the Raft log. */
    public int clusterVersion() {
        return Math.max(
                id != null && id.pipelined() ? ClusterVersion.V1_2 : ClusterVersion.OLDEST,
                command.terms().clusterVersion());
    }
}
