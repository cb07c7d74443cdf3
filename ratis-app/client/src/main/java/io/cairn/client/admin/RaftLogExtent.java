package io.cairn.client.admin;

/**
 * A range of consecutive entries in a peer's Raft log. Both indexes are inclusive, and the range is empty if
 * {@code lastIndex} is below {@code firstIndex}.
 *
 * @param bytes the size of the files that contain these entries, excluding preallocated space
 */
public record RaftLogExtent(long firstIndex, long lastIndex, long bytes) {
    static RaftLogExtent of(io.cairn.api.admin.RaftLogExtent wire) {
        return new RaftLogExtent(wire.getFirstIndex(), wire.getLastIndex(), wire.getBytes());
    }
}
