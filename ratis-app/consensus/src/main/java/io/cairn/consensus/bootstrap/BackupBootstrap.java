package io.cairn.consensus.bootstrap;

import io.cairn.consensus.StartRefusedException;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Bootstraps a cluster from restored data. It is used instead of the usual bootstrap if a restore has filled the data
 * directory.
 */
public interface BackupBootstrap {
    /**
     * Fills in a response to another initial member. Adds this peer's clock, a description of its restored data, and
     * the cluster that it has bootstrapped, if any. Thread-safe.
     */
    void describe(HelloResponse.Builder hello);

    /**
     * Blocks until the directory belongs to a cluster, and the peer has its state.
     *
     * @param waitingFor receives a description of what this peer is waiting for
     * @throws StartRefusedException if the other members have a cluster without this directory
     */
    void run(InitialMember self, MemberDiscovery discovery, Consumer<String> waitingFor)
            throws IOException, StartRefusedException, InterruptedException;
}
