package io.cairn.server;

import io.cairn.etcd.EtcdServer;
import io.cairn.etcd.port.ClientConnections;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.node.RaftNode;
import java.time.Duration;
import java.util.function.LongPredicate;

/** Fault injection for tests in the same JVM. Not reachable through any setting or port. Thread-safe. */
public final class PeerFaults {
    private final RaftNode log;
    private final EtcdServer etcd;

    PeerFaults(RaftNode log, EtcdServer etcd) {
        this.log = log;
        this.etcd = etcd;
    }

    /** The peer's log, for tests that drive it without a client port. */
    public ReplicatedLog log() {
        return log;
    }

    /** Whether the peer responds to clients, or would if it had a client port. */
    public boolean serves() {
        return etcd.serves();
    }

    /** Rejects messages from these peers, by member id. The predicate runs on network threads for each message. */
    public void refuse(LongPredicate peers) {
        log.refuse(peers);
    }

    /** Suspends or resumes all reads and writes on client connections. */
    public void silence(boolean silent) {
        etcd.connections().set(silent ? ClientConnections.State.SILENT : ClientConnections.State.SERVED);
    }

    /** Starts or stops simulating a full disk. Takes effect shortly afterwards. */
    public void fillDisk(boolean full) {
        log.disk().simulateFull(full);
    }

    /** Whether the peer has detected a full disk. */
    public boolean isDiskFull() {
        return log.disk().space().freeBytes() == 0;
    }

    /** Advances the clock used for lease expiry. */
    public void advanceClock(Duration time) {
        etcd.leases().advanceClock(time);
    }
}
