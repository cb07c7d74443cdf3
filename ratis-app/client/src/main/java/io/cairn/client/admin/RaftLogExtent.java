package io.cairn.client.admin;

/**
 * Consecutive entries of a peer's log. Empty if {@code lastIndex} is below {@code firstIndex}.
 *
 * @param bytes the size of its files on disk, including preallocated space
 */
public record RaftLogExtent(long firstIndex, long lastIndex, long bytes) {
    static RaftLogExtent of(io.cairn.api.admin.RaftLogExtent wire) {
        return new RaftLogExtent(wire.getFirstIndex(), wire.getLastIndex(), wire.getBytes());
    }
}
