package io.cairn.client;

import io.cairn.common.Preview;

/**
 * The result of a write, together with its place in the logs. Pass the sequence number to {@link LogSource#awaitCursor} to wait until a
 * consumer has processed what the write appended.
 *
 * @param value the position of an append's first record, or the result of a command
 * @param sequence the {@link LogRecord#sequence} of the last record that the write appended; 0 if a command appended none. It is
 *     {@link #UNKNOWN} until the cluster's upgrade to Cairn 1.1 is finalized
 */
@Preview
public record Sequenced<T>(T value, long sequence) {
    /** Takes the place of the sequence number if the cluster does not report one. */
    public static final long UNKNOWN = -1;

    static long orUnknown(boolean present, long sequence) {
        return present ? sequence : UNKNOWN;
    }
}
