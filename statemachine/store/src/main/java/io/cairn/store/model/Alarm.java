package io.cairn.store.model;

/**
 * A condition that makes a member, and thus the cluster, reject certain commands.
 *
 * @param member ID of the member that raised it; not validated, as in etcd
 * @param automatic whether a peer's own monitoring raises and clears the alarm, rather than an operator
 */
public record Alarm(long member, Type type, boolean automatic) {
    /** The kinds of alarms. The ordinals are persisted, so only append new constants. */
    public enum Type {
        /** Out of space: only commands that grow the store are rejected. */
        NOSPACE,
        /** Peers have diverged: commands that change keys are rejected. */
        CORRUPT
    }

    /** Compares member and type, the only fields that clients see. */
    public boolean is(long memberId, Type kind) {
        return member == memberId && type == kind;
    }
}
