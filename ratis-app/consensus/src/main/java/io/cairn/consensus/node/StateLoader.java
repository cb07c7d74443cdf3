package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.bootstrap.InvitationLookup;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.disk.TransferSpace;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.recovery.OpenedState;
import io.cairn.consensus.transfer.SnapshotDownload;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** Loads the data directory before any port is open, contacting other peers if local data is not enough. */
final class StateLoader {
    private StateLoader() {}

    static OpenedState open(ConsensusOptions options, RaftNode.Host host) throws IOException, StartRefusedException {
        DataDirectory directory = host.directory();
        try (PeerTransport transport = new PeerTransport("peer-calls", host.tls())) {
            PeerCalls calls =
                    new PeerCalls(transport::call, directory.identity().id(), () -> 0, other -> null);
            new InvitationLookup(options, directory, calls, Clock.SYSTEM).accept();
            Identity identity = directory.identity();
            PeerCalls own = new PeerCalls(transport::call, identity.id(), identity::clusterId, other -> null);
            SnapshotDownload others = new SnapshotDownload(
                    identity.helloClient(own, options.address().advertised()),
                    others(options, directory),
                    directory.copySources(),
                    TransferSpace.of(options.disk(), options.dataDir())::bytes,
                    Clock.SYSTEM);
            return OpenedState.open(
                    directory, host.states(), options.snapshots().keep(), others::fetch);
        }
    }

    /** Returns the addresses of all other peers that are listed in the Raft log, the flags or the identity file. */
    private static List<String> others(ConsensusOptions options, DataDirectory directory) {
        String me = options.address().advertised().hostPort();
        Identity identity = directory.identity();
        return Stream.of(
                        RatisLog.files(directory.raft(), identity.clusterId()).addresses().stream(),
                        options.cluster().members().values().stream().map(e -> e.hostPort()),
                        identity.initialMembers().stream().map(Participant::address))
                .flatMap(addresses -> addresses)
                .filter(address -> !address.equals(me))
                .distinct()
                .toList();
    }
}
