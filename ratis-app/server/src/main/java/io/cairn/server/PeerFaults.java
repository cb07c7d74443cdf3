package io.cairn.server;

import io.cairn.consensus.node.RaftNode;
import io.cairn.server.machine.MachineHost;
import io.cairn.server.port.ClientConnections;
import io.cairn.server.rpc.ReplicatedStore;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;

/** Fault injection for tests in the same JVM. Not reachable through any setting or port. Thread-safe. */
public final class PeerFaults {
    private final RaftNode node;
    private final ReplicatedStore replicated;
    private final ApiServer api;
    private final MachineHost machineHost;

    PeerFaults(RaftNode node, ReplicatedStore replicated, ApiServer api, MachineHost machineHost) {
        this.machineHost = machineHost;
        this.node = node;
        this.replicated = replicated;
        this.api = api;
    }

    /** Returns the peer's store and consensus, for tests that drive it without a client port. */
    public ReplicatedStore replicated() {
        return replicated;
    }

    /** Returns whether the peer responds to clients, or would if it had a client port. */
    public boolean serves() {
        return api.serves();
    }

    /**
     * Rejects messages from the peers whose member ID matches the predicate. The predicate runs on network threads for
     * each message.
     */
    public void refuse(LongPredicate peers) {
        node.refuse(peers);
    }

    /** Suspends or resumes all reads and writes on client connections. */
    public void silence(boolean silent) {
        api.connections().set(silent ? ClientConnections.State.SILENT : ClientConnections.State.SERVED);
    }

    /** Starts or stops simulating a full disk. Takes effect shortly afterwards. */
    public void fillDisk(boolean full) {
        node.disk().simulateFull(full);
    }

    /** Returns whether the peer has detected a full disk. */
    public boolean isDiskFull() {
        return node.disk().space().freeBytes() == 0;
    }

    /** Advances the clock used for lease expiry. */
    public void advanceClock(Duration time) {
        api.leases().advanceClock(time);
    }

    /** Does what {@code cairn machine reload} does, without a client port. */
    public CompletableFuture<?> reloadMachine() {
        return machineHost.reload();
    }
}
