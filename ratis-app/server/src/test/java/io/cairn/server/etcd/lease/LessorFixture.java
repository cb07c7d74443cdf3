package io.cairn.server.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.leases.LeaseExpire;
import io.cairn.store.leases.LeaseGrant;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;

/** A lessor over a real store, with a scripted clock, Raft log and read barrier. */
final class LessorFixture implements AutoCloseable {
    static final long EXTENSION_SECONDS = 1;

    /** A proposed expiry that stays pending until the test completes it. */
    record Proposed(LeaseExpire command, CompletableFuture<Outcome> outcome) {}

    /** A request to the previous leader. */
    record HandoverRequest(long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> results) {}

    final ScriptedRaft raft = new ScriptedRaft();
    final SimulatedTime time = new SimulatedTime();
    final Queue<CompletableFuture<Long>> barriers = new ArrayDeque<>();
    final Queue<Proposed> proposed = new ArrayDeque<>();
    final List<String> stops = new ArrayList<>();
    final Lessor lessor;
    private final Store store;
    /** The previous leader's term, or 0 if unknown. */
    long termBefore;

    final Queue<HandoverRequest> handovers = new ArrayDeque<>();
    Runnable whenViewed = () -> {};
    private long index;
    private long sequence;

    LessorFixture(Path directory) throws IOException {
        store = Store.open(directory, new StoreOptions(1 << 20, 1 << 20));
        try (View view = store.view()) {
            index = view.lastEntry().index();
        }
        Participant self = new Participant(1, "1", true);
        store.applyConfiguration(new EntryId(1, ++index), new Configuration(List.of(self), List.of()));
        raft.term = 1;
        lessor = new Lessor(
                new Lessor.Leadership(
                        raft,
                        this::barrier,
                        term -> termBefore,
                        (term, leases, results) -> handovers.add(new HandoverRequest(term, leases, results))),
                this::view,
                (sent, requester) -> propose((LeaseExpire) sent.command(), requester),
                Duration.ofSeconds(EXTENSION_SECONDS),
                time,
                (what, cause) -> stops.add(what),
                new PooledScheduler("lessor"));
    }

    private View view() {
        View view = store.view();
        whenViewed.run();
        return view;
    }

    private CompletableFuture<Long> barrier() {
        CompletableFuture<Long> barrier = new CompletableFuture<>();
        barriers.add(barrier);
        return barrier;
    }

    private CompletableFuture<Outcome> propose(LeaseExpire command, Requester requester) {
        assertTrue(requester.isCluster(), "must not wait behind clients");
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        proposed.add(new Proposed(command, outcome));
        return outcome;
    }

    LessorFixture lead(long term) {
        raft.term = term;
        raft.ready = true;
        lessor.poll();
        return this;
    }

    void follow(long term) {
        raft.term = term;
        raft.ready = false;
    }

    List<Outcome> apply(Command... commands) {
        EntryId entryId = new EntryId(raft.term, ++index);
        List<BatchResult> applied = store.apply(
                entryId,
                0,
                List.of(new Batch(
                        1,
                        1,
                        1,
                        ++sequence,
                        List.of(commands).stream().map(Envelope::of).toList())));
        lessor.applied(index, applied);
        return ((BatchResult.Executed) applied.get(0)).outcomes();
    }

    void grant(long id, long seconds) {
        apply(new LeaseGrant(id, seconds));
    }

    void seconds(long more) {
        time.advance(Duration.ofSeconds(more));
    }

    /** Lets the lessor check for expired leases, and returns the IDs of the leases with a pending expiry proposal. */
    List<Long> poll() {
        lessor.poll();
        return proposed.stream().map(p -> p.command().id()).toList();
    }

    /** Applies the proposed commands, as if Raft had committed them. */
    void commitProposed() {
        Proposed next;
        while ((next = proposed.poll()) != null) {
            next.outcome().complete(apply(next.command()).get(0));
        }
    }

    void failProposed() {
        Proposed next;
        while ((next = proposed.poll()) != null) {
            next.outcome().completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        }
    }

    void confirm() {
        CompletableFuture<Long> barrier = barriers.remove();
        barrier.complete(index);
    }

    /** Returns the renewal's result, after completing as many barriers as it needs. */
    long renew(long id) {
        CompletableFuture<List<Long>> renewed = lessor.renew(List.of(id));
        while (!barriers.isEmpty()) {
            confirm();
        }
        return renewed.join().get(0);
    }

    List<Long> leases() {
        try (View view = store.view()) {
            return view.leases().stream().map(lease -> lease.id()).toList();
        }
    }

    /** Index of the entry that granted a lease. */
    long granted(long id) {
        try (View view = store.view()) {
            return view.leases().stream()
                    .filter(lease -> lease.id() == id)
                    .findFirst()
                    .orElseThrow()
                    .granted();
        }
    }

    static UnavailableException.Reason reason(CompletableFuture<?> failed) {
        try {
            failed.join();
            throw new AssertionError("did not fail");
        } catch (CompletionException e) {
            return ((UnavailableException) e.getCause()).reason();
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
