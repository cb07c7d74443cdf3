package io.cairn.store.model;

import io.cairn.common.Shard;

/**
 * Identifies a named cursor. Cursors with the same name on different logs are independent.
 *
 * @param name the name of the cursor, which follows the rules for the name of a log
 */
public record CursorId(LogSelector logs, String name) {
    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public CursorId {
        LogInfo.checkName(name);
    }

    /** Returns the ID of a shard of the same cursor. {@link Shard#ALL} gives the ID that stands for all its shards. */
    public CursorId with(Shard shard) {
        return new CursorId(logs.with(shard), name);
    }

    public static CursorId read(ByteReader in) {
        return new CursorId(LogSelector.read(in), in.readText());
    }

    public ByteWriter write(ByteWriter out) {
        return logs.write(out).writeText(name);
    }

    @Override
    public String toString() {
        return "the cursor " + name + " of " + logs;
    }

    /** Returns the {@link ClusterVersion} from which a command may name this cursor. */
    public int clusterVersion() {
        return logs.shard().count() > 1 ? ClusterVersion.V1_2 : ClusterVersion.OLDEST;
    }
}
