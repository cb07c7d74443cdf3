package io.cairn.client;

/**
 * The result of a write, together with the sequence number of the last record that it appended. Pass the sequence
 * number to {@link LogSource#awaitCursor} to wait until a consumer has processed the write's records.
 *
 * <pre>{@code
 * Log orders = client.log("orders");
 * Sequenced<Long> order = orders.appendSequenced(List.of(Bytes.utf8("two pizzas")), "order-17");
 * boolean billed = orders.awaitCursor("billing", order.sequence(), Duration.ofSeconds(5));
 * }</pre>
 *
 * @param value the position of an append's first record, or the result of a command
 * @param sequence the {@link LogRecord#sequence} of the last record that the write appended, or 0 if a command appended
 *     none. It is {@link #UNKNOWN} until the cluster's upgrade to Cairn 1.1 is finalized.
 */
public record Sequenced<T>(T value, long sequence) {
    /** The value of the sequence number if the cluster does not report one. */
    public static final long UNKNOWN = -1;

    static long orUnknown(boolean present, long sequence) {
        return present ? sequence : UNKNOWN;
    }
}
