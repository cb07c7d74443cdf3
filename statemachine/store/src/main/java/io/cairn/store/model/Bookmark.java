package io.cairn.store.model;

/**
 * The progress of a reader.
 *
 * @param after the sequence number up to which the reader needs no more records
 * @param checked the sequence number up to which trims and deletions are known not to affect the reader, or are
 *     deliberately ignored
 */
public record Bookmark(long after, long checked) {
    /**
     * Returns this bookmark advanced to a sequence number. Call only if no record or removal up to that number affects
     * the reader.
     */
    public Bookmark advancedTo(long sequence) {
        return new Bookmark(Math.max(after, sequence), Math.max(checked, sequence));
    }
}
