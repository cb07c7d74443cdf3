package io.cairn.store.command;

/**
 * Identifies one write in a session.
 *
 * @param slot the slot of the session, from {@code Outcome.SessionOpened}
 * @param nonce the nonce that the session was opened with
 * @param sequence the number of the write within the session, from 1
 * @param pipelined whether the client may have sent the write before it had the response to the previous write. It is then applied only if that
 *     write was a successful append
 */
public record RequestId(long slot, long nonce, long sequence, boolean pipelined) {
    /** The maximum number of pipelined writes in flight, including the first. It is enough to keep each stage of the write path busy. */
    public static final int IN_FLIGHT_MAX = 4;

    public RequestId(long slot, long nonce, long sequence) {
        this(slot, nonce, sequence, false);
    }
}
