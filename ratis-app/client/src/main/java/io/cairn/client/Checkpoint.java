package io.cairn.client;

import io.cairn.common.Preview;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The progress of a {@link Follower}, for an application that stores it outside Cairn. Unlike a sequence number, a
 * checkpoint also records which trims and deletions the reader has already got past.
 *
 * <pre>{@code
 * database.save(apply(orders.next()), orders.checkpoint().toString());
 * // After a restart:
 * Follower orders = client.logs("order/").follow(Start.at(Checkpoint.parse(database.checkpoint())));
 * }</pre>
 *
 * @param after the sequence number up to which the reader has received all of its records
 * @param checked the sequence number up to which trims and deletions do not concern the reader
 */
@Preview
public record Checkpoint(long after, long checked) {
    private static final Pattern TEXT = Pattern.compile("(\\d+)-(\\d+)");

    /** @throws IllegalArgumentException if a number is negative */
    public Checkpoint {
        if (after < 0 || checked < 0) {
            throw new IllegalArgumentException("the numbers of a checkpoint must not be negative");
        }
    }

    /**
     * Parses the result of {@link #toString}, which is also the form of an event ID in the HTTP API.
     *
     * @throws IllegalArgumentException if the text is not a checkpoint
     */
    public static Checkpoint parse(String text) {
        Matcher numbers = TEXT.matcher(text.strip());
        if (!numbers.matches()) {
            throw new IllegalArgumentException("a checkpoint has the form AFTER-CHECKED, such as 12-15, not " + text);
        }
        return new Checkpoint(Long.parseLong(numbers.group(1)), Long.parseLong(numbers.group(2)));
    }

    /** Returns the form {@code AFTER-CHECKED}. */
    @Override
    public String toString() {
        return after + "-" + checked;
    }
}
