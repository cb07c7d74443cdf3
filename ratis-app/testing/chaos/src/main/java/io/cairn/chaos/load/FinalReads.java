package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseStatus;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The client that sends the final requests to each peer at the end of a run. Not thread-safe. */
public final class FinalReads {
    /** This client's number in the history. */
    private static final int CLIENT = 102;

    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private final Recorder recorder;
    private int written;

    public FinalReads(Recorder recorder) {
        this.recorder = recorder;
    }

    /** Revokes all leases. Returns true if none were left, so the store no longer changes on its own. */
    public boolean revokeLeases(PeerUnderTest peer) {
        Optional<List<Long>> left = leases(peer);
        left.ifPresent(ids -> ids.forEach(
                id -> call(peer, LeaseRevokeRequest.newBuilder().setID(id).build())));
        return left.filter(List::isEmpty).isPresent();
    }

    /** Returns the IDs of all leases, or empty if the request fails. */
    public Optional<List<Long>> leases(PeerUnderTest peer) {
        try {
            return Optional.of(
                    peer
                            .client()
                            .leases(TIMEOUT)
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                            .getLeasesList()
                            .stream()
                            .map(LeaseStatus::getID)
                            .toList());
        } catch (StatusRuntimeException e) {
            peer.client().reconnect();
            return Optional.empty();
        }
    }

    /** Waits until a new watch on the peer has received all retained events up to this revision. */
    public void watchAll(PeerUnderTest peer, long revision, Duration timeout) {
        int watcher = (int) recorder.nextId();
        Watcher.Kind staying = new Watcher.Kind(0, false);
        try (Watcher last = new Watcher(watcher, staying, () -> List.of(peer), new Random(watcher), recorder)) {
            Await.until(peer.name() + " has delivered all events up to revision " + revision, timeout, () -> {
                last.act();
                return last.next() > revision;
            });
            last.leave();
        }
    }

    /** Compacts at the latest deletion. The key may be dropped, but a watch starting there must still get the event. */
    public void compactToDeletion(PeerUnderTest peer) {
        compact(peer, recorder.deletion());
    }

    void compact(PeerUnderTest peer, long revision) {
        call(
                peer,
                CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    /** Deletes all keys through the peer. Returns whether that was acknowledged. */
    boolean deleteAll(PeerUnderTest peer) {
        return call(
                peer,
                DeleteRangeRequest.newBuilder()
                        .setKey(Watcher.EVERYTHING)
                        .setRangeEnd(Watcher.EVERYTHING)
                        .build());
    }

    /** Returns whether the peer acknowledged a write. */
    public boolean put(PeerUnderTest peer) {
        written++;
        return call(
                peer,
                PutRequest.newBuilder()
                        .setKey(SharedKeys.all().concat(ByteString.copyFromUtf8("last")))
                        .setValue(ByteString.copyFromUtf8("last-" + written))
                        .build());
    }

    /** Returns whether the peer served a linearizable read of everything. */
    public boolean readAll(PeerUnderTest peer) {
        return call(
                peer,
                RangeRequest.newBuilder()
                        .setKey(SharedKeys.all())
                        .setRangeEnd(SharedKeys.afterAll())
                        .build());
    }

    private boolean call(PeerUnderTest peer, Message request) {
        try (RecordingClient caller = new RecordingClient(CLIENT, recorder, TIMEOUT)) {
            caller.connectTo(peer);
            return caller.call(request) instanceof Completion.Acknowledged;
        }
    }
}
