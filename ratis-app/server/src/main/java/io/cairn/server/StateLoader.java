package io.cairn.server;

import io.cairn.api.peer.Founder;
import io.cairn.server.boot.DataDirectory;
import io.cairn.server.boot.Identity;
import io.cairn.server.boot.Invited;
import io.cairn.server.boot.OpenedState;
import io.cairn.server.boot.StartRefused;
import io.cairn.server.checkpoint.CheckpointDownload;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.disk.TransferRoom;
import io.cairn.server.peer.PeerCalls;
import io.cairn.server.tls.TlsEndpoint;
import io.cairn.server.transport.PeerTransport;
import io.cairn.statemachine.Configuration.Participant;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Loads the data directory before any port is open, contacting other peers if local data is not enough. */
final class StateLoader {
    private StateLoader() {}

    /** @param tls null for plaintext */
    static OpenedState open(PeerConfig config, DataDirectory directory, @Nullable TlsEndpoint tls)
            throws IOException, StartRefused {
        try (PeerTransport transport = new PeerTransport("peer-calls", tls)) {
            PeerCalls calls =
                    new PeerCalls(transport::call, directory.identity().id(), other -> null);
            new Invited(config, directory, calls).accept();
            Identity identity = directory.identity();
            PeerCalls own = new PeerCalls(transport::call, identity.id(), other -> null);
            own.belongTo(identity.clusterId());
            CheckpointDownload others = new CheckpointDownload(
                    own,
                    others(config, identity),
                    me(config, identity),
                    identity.clusterId(),
                    identity.token(),
                    TransferRoom.of(config.disk(), config.dataDir())::bytes);
            return OpenedState.open(directory, config.memory().store(), config.snapshotKeep(), others::fetch);
        }
    }

    /** Addresses of all other peers named in the flags or the identity file. */
    private static List<String> others(PeerConfig config, Identity identity) {
        String me = config.advertisePeer().hostPort();
        return Stream.concat(
                        config.initialCluster().values().stream().map(e -> e.hostPort()),
                        identity.founders().stream().map(Participant::address))
                .filter(address -> !address.equals(me))
                .distinct()
                .toList();
    }

    private static Founder me(PeerConfig config, Identity identity) {
        return Founder.newBuilder()
                .setName(config.name())
                .setId(identity.id())
                .setPeerUrl(config.advertisePeer().hostPort())
                .build();
    }
}
