package io.cairn.log.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.LogOptions;
import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.Identity;
import io.cairn.log.bootstrap.InvitationLookup;
import io.cairn.log.bootstrap.OpenedState;
import io.cairn.log.disk.TransferSpace;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.ratis.RatisLog;
import io.cairn.log.snapshot.SnapshotDownload;
import io.cairn.log.transport.PeerTransport;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads the data directory before any port is open, contacting other peers if local data is not enough. */
final class StateLoader {
    private StateLoader() {}

    /** @param tls null for plaintext */
    static OpenedState open(LogOptions options, DataDirectory directory, @Nullable TlsEndpoint tls)
            throws IOException, StartRefusedException {
        try (PeerTransport transport = new PeerTransport("peer-calls", tls)) {
            PeerCalls calls =
                    new PeerCalls(transport::call, directory.identity().id(), () -> 0, other -> null);
            new InvitationLookup(options, directory, calls, Clock.SYSTEM).accept();
            Identity identity = directory.identity();
            PeerCalls own = new PeerCalls(transport::call, identity.id(), identity::clusterId, other -> null);
            SnapshotDownload others = new SnapshotDownload(
                    identity.helloClient(own, options.address().advertised()),
                    others(options, directory),
                    directory.provenance(),
                    TransferSpace.of(options.disk(), options.dataDir())::bytes,
                    Clock.SYSTEM);
            return OpenedState.open(
                    directory, options.memory().store(), options.snapshots().keep(), others::fetch);
        }
    }

    /** Addresses of all other peers named in the log, the flags or the identity file. */
    private static List<String> others(LogOptions options, DataDirectory directory) {
        String me = options.address().advertised().hostPort();
        Identity identity = directory.identity();
        return Stream.of(
                        RatisLog.files(directory.raft(), identity.clusterId()).addresses().stream(),
                        options.cluster().members().values().stream().map(e -> e.hostPort()),
                        identity.founders().stream().map(Participant::address))
                .flatMap(addresses -> addresses)
                .filter(address -> !address.equals(me))
                .distinct()
                .toList();
    }
}
