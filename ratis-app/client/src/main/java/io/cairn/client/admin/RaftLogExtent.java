package io.cairn.client.admin;

/**
 * Consecutive entries of a peer's Raft log. Empty if {@code lastIndex} is below {@code firstIndex}.
 *
 * @param bytes the size of the files that hold these entries, including preallocated space
 */
public record RaftLogExtent(long firstIndex, long lastIndex, long bytes) {
    static RaftLogExtent of(io.cairn.api.admin.RaftLogExtent wire) {
        return new RaftLogExtent(wire.getFirstIndex(), wire.getLastIndex(), wire.getBytes());
    }
}
