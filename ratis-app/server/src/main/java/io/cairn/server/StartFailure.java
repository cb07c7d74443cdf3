package io.cairn.server;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.UnsupportedRocksDbException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides whether a supervisor should retry a failed startup. One event, such as a boot before the network is up, can hit
 * all peers, and none of them may then stay down.
 */
final class StartFailure {
    private StartFailure() {}

    /**
     * Returns whether the failure can pass without an operator. That holds for a failed I/O operation, on a port, a file
     * or a call to another peer, of a peer that has run before. At the first startup, a wrong setting is more likely, and
     * the operator is watching. If the peer is already running, a second supervisor must not wait to take over.
     */
    static boolean mayPass(StartRefusedException failure, Path dataDirectory) {
        List<Throwable> causes = Stream.iterate(failure.getCause(), Objects::nonNull, Throwable::getCause)
                .toList();
        return causes.stream().anyMatch(StartFailure::isIoFailure)
                && causes.stream().noneMatch(StartFailure::needsOperator)
                && DataDirectory.isOfStoppedMember(dataDirectory);
    }

    private static boolean isIoFailure(Throwable cause) {
        return cause instanceof IOException || cause instanceof FaultException;
    }

    private static boolean needsOperator(Throwable cause) {
        return cause instanceof AccessDeniedException
                || cause instanceof UnsupportedRocksDbException
                || cause instanceof CharacterCodingException
                || cause instanceof FaultException fault && fault.isCorruption();
    }
}
