package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartFailureIT {
    @TempDir
    Path data;

    private DataDirectory member() throws Exception {
        DataDirectory directory = DataDirectory.open(data, "n1", "cairn");
        directory.acceptInitialMembers(
                9, List.of(new Participant(directory.identity().id(), "127.0.0.1:2380", true)));
        directory.markStarted();
        return directory;
    }

    private static StartRefusedException busyPort() throws Exception {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String[] flags = {"--listen-client-urls=http://127.0.0.1:" + busy.getLocalPort()};
            PeerConfig config = PeerConfigReader.read(flags, Map.of(), warning -> {});
            return assertThrows(StartRefusedException.class, () -> PortCheck.require(config));
        }
    }

    @Test
    void shouldRetryABusyPortOnlyForAMemberThatIsNotRunning() throws Exception {
        StartRefusedException failure = busyPort();
        assertFalse(StartFailure.mayPass(failure, data), "the first startup");
        DataDirectory.open(data, "n1", "cairn").close();
        assertFalse(StartFailure.mayPass(failure, data), "still no member");

        DataDirectory running = member();
        try (running) {
            assertFalse(StartFailure.mayPass(failure, data), "a second process");
        }
        assertTrue(StartFailure.mayPass(failure, data));
    }

    @Test
    void shouldRetryAnIoErrorButNothingThatNeedsAnOperator() throws Exception {
        DataDirectory directory = member();
        directory.close();

        assertTrue(StartFailure.mayPass(directory.unreadable(new IOException("Input/output error")), data));
        assertFalse(StartFailure.mayPass(directory.unreadable(new AccessDeniedException("store")), data));
        assertFalse(StartFailure.mayPass(new StartRefusedException("the Raft log is missing"), data));
    }
}
