package io.cairn.server.traffic;

import com.google.protobuf.ByteString;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call that has ended, or one message of a stream. It never holds a value or a password.
 *
 * @param code name of the gRPC status code
 * @param nanos the time from the start of a call to its end; 0 for a message of a stream
 */
public record Sample(
        Kind kind,
        String method,
        Sender sender,
        List<RequestedKeys> keys,
        String code,
        long receivedBytes,
        long sentBytes,
        long nanos) {
    public enum Kind {
        CALL,
        STREAM_REQUEST,
        STREAM_RESPONSE
    }

    boolean isRequest() {
        return kind != Kind.STREAM_RESPONSE;
    }

    boolean failed() {
        return !code.equals("OK");
    }

    ByteString firstKey() {
        return keys.isEmpty() ? ByteString.EMPTY : keys.get(0).key();
    }

    /**
     * The sender of a request.
     *
     * @param user the user's name; empty if anonymous or if authentication is off
     * @param address the client's address; null for an in-process caller
     */
    public record Sender(String user, @Nullable InetSocketAddress address) {
        public Sender {
            user = TrafficLimits.shortened(user);
        }

        String host() {
            if (address == null) {
                return "";
            }
            return address.isUnresolved()
                    ? address.getHostString()
                    : address.getAddress().getHostAddress();
        }

        /** Returns the host and port. The port distinguishes applications on one machine. */
        String client() {
            return address == null ? "" : host() + ":" + address.getPort();
        }
    }
}
