package io.cairn.chaos.history;

import com.google.protobuf.Message;

/**
 * A client request and its outcome.
 *
 * @param id unique within the run
 * @param client the issuing client, which runs one operation at a time
 * @param connection identifies one client's connection to one peer process within the run. Serializable reads are
 *     monotonic only within a connection.
 * @param peer the target peer's name
 * @param request the etcd request, as sent
 * @param called the time just before it was sent
 * @param returned the time just after the response arrived or the client gave up
 */
public record Invocation(
        long id,
        int client,
        long connection,
        String peer,
        Message request,
        long called,
        long returned,
        Completion outcome)
        implements HistoryEntry {
    /** How an operation ended, as far as its client can know. */
    public sealed interface Completion {
        /** The operation took effect and returned this response. */
        record Acknowledged(Message response) implements Completion {}

        /**
         * The operation did not take effect and never will.
         *
         * @param code the gRPC status code
         */
        record Refused(String code, String text) implements Completion {}

        /**
         * The operation may or may not take effect, even later, as after a timeout or a broken connection.
         *
         * @param code the gRPC status code
         */
        record Unknown(String code, String text) implements Completion {}
    }
}
