package io.cairn.store.model;

/**
 * How far a reader has come.
 *
 * @param after the reader needs no record whose sequence number is at most this
 * @param checked the reader accepts the trims and deletions that happened up to this sequence number
 */
public record Bookmark(long after, long checked) {
    /** Returns this bookmark once it is known that nothing concerned its reader up to the given sequence number. */
    public Bookmark advancedTo(long sequence) {
        return new Bookmark(Math.max(after, sequence), Math.max(checked, sequence));
    }
}
