package io.cairn.client.replica;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name and the version of a {@link MemoryState}. As a record in the log of commands, it declares which code the
 * later commands require.
 */
record StateId(String name, int version) {
    /** The ID that applies until the log contains its first ID record. */
    static final StateId NONE = new StateId("", 0);

    /** The prefix of an ID record. It begins with a zero byte, which does not occur in text commands. */
    private static final Bytes PREFIX = Bytes.utf8("\0cairn state ");

    private static final Pattern FORMAT = Pattern.compile("(?s)\0cairn state ([1-9][0-9]{0,8}) (.*)");

    static StateId of(MemoryState state) {
        StateId id = new StateId(state.name(), state.version());
        if (decode(id.encode()).isEmpty()) {
            throw new IllegalArgumentException(
                    "the version of " + id.name + " must be from 1 to 999,999,999, not " + id.version);
        }
        return id;
    }

    /** Decodes an ID record. Returns empty if the record is a command. */
    static Optional<StateId> decode(Bytes record) {
        if (!record.startsWith(PREFIX)) {
            return Optional.empty();
        }
        Matcher parts = FORMAT.matcher(record.text());
        return parts.matches()
                ? Optional.of(new StateId(parts.group(2), Integer.parseInt(parts.group(1))))
                : Optional.empty();
    }

    Bytes encode() {
        return Bytes.utf8(PREFIX.text() + version + " " + name);
    }

    /**
     * Returns the ID that is active after the given record. The first name is permanent, and the version only
     * increases.
     */
    StateId raisedTo(StateId next) {
        return equals(NONE) || (name.equals(next.name) && next.version > version) ? next : this;
    }

    /**
     * @throws CairnException FAILED_PRECONDITION if a state with this id is incompatible with the log's commands and
     *     snapshots
     */
    void requireReads(StateId active, String log) {
        if (!active.equals(NONE) && (!name.equals(active.name) || version < active.version)) {
            String message = "the log " + log + " needs " + active + ", and this replica has " + this;
            throw new CairnException(Kind.FAILED_PRECONDITION, Applied.NO, message, null);
        }
    }

    @Override
    public String toString() {
        return "version " + version + " of " + name;
    }
}
