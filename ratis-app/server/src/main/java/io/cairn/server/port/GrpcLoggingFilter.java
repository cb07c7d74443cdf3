package io.cairn.server.port;

import io.cairn.common.WarningThrottle;
import java.util.List;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.stream.Stream;

/**
 * Shortens and rate-limits the log messages of gRPC's server, which logs a stack trace for every malformed message and
 * failed connection. The filter reduces each to one line. It sits on gRPC's own loggers, so it works with any logging
 * backend. It also applies to other gRPC servers in an application that embeds a peer.
 */
final class GrpcLoggingFilter implements Filter {
    /**
     * The gRPC loggers that get the filter. They are held here, because java.util.logging forgets a logger, and its
     * filter, once nothing refers to it.
     */
    private static final List<Logger> LOGGERS = Stream.of(
                    "io.grpc.netty.NettyServerHandler",
                    "io.grpc.netty.NettyServerStream",
                    "io.grpc.netty.NettyServerTransport.connections")
            .map(Logger::getLogger)
            .toList();

    private final WarningThrottle throttle = new WarningThrottle();

    private GrpcLoggingFilter() {}

    /** Installs the filter, except on loggers for which the embedding application has set its own. Idempotent. */
    static synchronized void install() {
        LOGGERS.stream()
                .filter(logger -> logger.getFilter() == null)
                .forEach(logger -> logger.setFilter(new GrpcLoggingFilter()));
    }

    @Override
    public boolean isLoggable(LogRecord record) {
        // Debug logging keeps the details.
        if (record.getLevel().intValue() < Level.INFO.intValue()) {
            return true;
        }
        Throwable cause = record.getThrown();
        String message = new SimpleFormatter().formatMessage(record) + (cause == null ? "" : ": " + cause);
        record.setThrown(null);
        record.setParameters(null);
        return throttle.log(record::setMessage, message);
    }
}
