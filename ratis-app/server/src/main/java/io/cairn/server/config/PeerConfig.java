package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.tls.endpoint.TlsFiles;
import io.cairn.tls.endpoint.TlsProtocols;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A peer's startup configuration. Immutable; validated by {@link PeerConfigReader}.
 *
 * @param clientTls TLS files of the client port; null if it has no TLS
 * @param tlsProtocols TLS versions and cipher suites of the client port and the peer port
 * @param peerTls TLS files for peer connections; null if they have no TLS
 * @param stateMachine the jar or source file of the state machine; null if there is none
 */
public record PeerConfig(
        ConsensusOptions consensus,
        ApiOptions api,
        @Nullable TlsFiles clientTls,
        TlsProtocols tlsProtocols,
        @Nullable TlsFiles peerTls,
        @Nullable Path stateMachine) {

    /** Returns the addresses that other machines can reach without TLS, if any. Each warrants a prominent warning. */
    public List<HostPort> exposedWithoutTls() {
        return Stream.concat(
                        api.clients().listen().stream(),
                        Stream.of(consensus.address().listen()))
                .filter(endpoint -> !endpoint.secure() && !endpoint.loopback())
                .toList();
    }
}
