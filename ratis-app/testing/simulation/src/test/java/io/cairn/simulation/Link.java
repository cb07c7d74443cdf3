package io.cairn.simulation;

import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.client.CairnException;
import io.cairn.client.internal.ErrorWire;
import io.cairn.client.internal.Errors;
import io.cairn.client.internal.engine.Cluster;
import io.cairn.server.etcd.kv.KvWire;
import io.cairn.server.logs.LogWire;
import io.cairn.server.rpc.LogErrors;
import io.cairn.server.rpc.Replies;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.leases.LeaseRevoke;
import io.cairn.store.logs.GapException;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Principal;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One client's connection to a {@link Peer}. Messages take time, and may be lost or arrive after their call has failed. */
final class Link implements Cluster {
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    enum Fate {
        DELIVERED,
        REQUEST_LOST,
        RESPONSE_LOST,
        /** The request arrives after the client has given up. */
        LATE
    }

    private final Peer peer;
    private final Principal user;
    private final Supplier<Duration> latency;
    Supplier<Fate> fates = () -> Fate.DELIVERED;
    int pageRecordsMax = 100;
    int commits;
    int calls;

    Link(Peer peer, Principal user, Supplier<Duration> latency) {
        this.peer = peer;
        this.user = user;
        this.latency = latency;
    }

    private <T> CompletableFuture<T> call(Supplier<T> work) {
        return call(Duration.ZERO, work);
    }

    private <T> CompletableFuture<T> call(Duration delay, Supplier<T> work) {
        calls++;
        CompletableFuture<T> response = new CompletableFuture<>();
        Fate fate = fates.get();
        int history = peer.history;
        peer.scheduler.schedule(
                fate == Fate.LATE
                        ? TIMEOUT.plus(latency.get().multipliedBy(100))
                        : latency.get().plus(delay),
                () -> {
                    if (peer.isDown || history != peer.history) {
                        respond(() -> response.completeExceptionally(
                                failure(CairnException.Kind.NO_LEADER, CairnException.Applied.NO)));
                    } else if (fate != Fate.REQUEST_LOST) {
                        serve(work, fate == Fate.DELIVERED ? response : new CompletableFuture<>());
                    }
                });
        if (fate != Fate.DELIVERED) {
            peer.scheduler.schedule(
                    TIMEOUT,
                    () -> response.completeExceptionally(
                            failure(CairnException.Kind.TIMEOUT, CairnException.Applied.UNKNOWN)));
        }
        return response;
    }

    private static CairnException failure(CairnException.Kind kind, CairnException.Applied applied) {
        return new CairnException(kind, applied, "simulated " + kind, null);
    }

    private <T> void serve(Supplier<T> work, CompletableFuture<T> response) {
        try {
            T result = work.get();
            respond(() -> response.complete(result));
        } catch (StatusRuntimeException e) {
            respond(() -> response.completeExceptionally(ErrorWire.of(e)));
        }
    }

    private void respond(Runnable delivery) {
        peer.scheduler.schedule(latency.get(), delivery);
    }

    private Outcome write(Command command) {
        return Replies.accepted(peer.apply(new Envelope(command, user, null)));
    }

    private void requireRead(View view, LogSelector logs) {
        if (view.denial(user, LogWire.toRead(logs)) != null) {
            Replies.accepted(new Outcome.Rejected(0, Outcome.Reason.PERMISSION_DENIED));
        }
    }

    /** New cursors start at the oldest record. */
    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        // The model knows only cursors that begin before the first record of all.
        return call(() -> request.getStartCase() == ReadRequest.StartCase.START_NOT_SET && !request.hasLog()
                ? ReadResponse.getDefaultInstance()
                : peer.read(view -> LogWire.read(view, request)));
    }

    @Override
    public CompletableFuture<DescribeCursorResponse> describe(CursorName cursor) {
        return call(() -> peer.read(view -> {
            requireRead(view, LogWire.cursor(cursor).logs());
            return LogWire.describe(view, LogWire.cursor(cursor));
        }));
    }

    @Override
    public CompletableFuture<CursorResponse> claim(ClaimCursorRequest request) {
        return call(() -> LogWire.cursor(write(LogWire.claim(request))));
    }

    @Override
    public CompletableFuture<TakeJobsResponse> take(TakeJobsRequest request) {
        // A peer ends the delay at some time of its choice.
        return call(
                Duration.ofMillis(
                        Math.min(request.getAwaitMs(), 3 * latency.get().toMillis())),
                () -> {
                    TakeJobs command = LogWire.take(request, peer.versions());
                    Outcome.Taken taken = (Outcome.Taken) write(command);
                    return peer.read(view -> LogWire.taken(view, command, taken));
                });
    }

    @Override
    public CompletableFuture<?> commit(TxnRequest request) {
        commits++;
        return call(() -> write(KvWire.txn(request, peer.versions())));
    }

    @Override
    public CompletableFuture<Long> grant(long ttlSeconds) {
        return call(() ->
                ((Outcome.Granted) write(peer.newLease(ttlSeconds))).lease().id());
    }

    @Override
    public CompletableFuture<?> renew(long lease) {
        calls--;
        return call(() ->
                peer.renew(lease) ? lease : Replies.accepted(new Outcome.Rejected(0, Outcome.Reason.LEASE_NOT_FOUND)));
    }

    @Override
    public CompletableFuture<?> revoke(long lease) {
        return call(() -> write(new LeaseRevoke(lease)));
    }

    @Override
    public Subscription follow(CursorName shard, CursorResponse acquired, Runnable listener) {
        CursorId id = LogWire.cursor(shard);
        return new Pushed(id, listener) {
            private Bookmark bookmark = new Bookmark(acquired.getAfter(), acquired.getEpoch());

            @Override
            boolean serve(View view) {
                if (!view.logs().hasEpoch(id, acquired.getEpoch())) {
                    throw LogErrors.fenced();
                }
                if (pages.size() > 2
                        || (isCaughtUp && bookmark.after() >= view.logs().lastSequence())) {
                    return false;
                }

                LogReader reader = view.logs().reader(id.logs(), shard.getTag());
                ReadResponse response = LogWire.page(
                        reader, view.logs().pastOtherRemovals(id, acquired.getEpoch(), bookmark), pageRecordsMax);
                List<StoredRecord> page = response.getRecordsList();
                bookmark = new Bookmark(response.getAfter(), response.getChecked());
                boolean wasCaughtUp = isCaughtUp;
                isCaughtUp = bookmark.after() >= reader.end();
                if (!isCaughtUp) {
                    check();
                }
                return (!page.isEmpty() && pages.add(page)) || wasCaughtUp != isCaughtUp;
            }
        };
    }

    @Override
    public Subscription watch(CursorName cursor, Runnable listener) {
        CursorId id = LogWire.cursor(cursor);
        return new Pushed(id, listener) {
            private List<List<Long>> claims;

            @Override
            boolean serve(View view) {
                List<List<Long>> before = claims;
                claims = LogWire.describe(view, id).getShardsList().stream()
                        .map(shard -> List.of(shard.getChecked(), shard.getHolder(), shard.getSuccessor()))
                        .toList();
                return !claims.equals(before);
            }
        };
    }

    @Override
    public Subscription awaitJobs(CursorName queue, Runnable listener) {
        CursorId id = LogWire.cursor(queue);
        return new Pushed(id, listener) {
            @Override
            boolean serve(View view) {
                LogView.Queue jobs = view.logs()
                        .queue(id, view.timeMillis(), peer.clockMillis(), lease -> view.lease(lease) != null);
                boolean hasJobs = jobs == null
                        || jobs.hasReturned()
                        || view.logs().shards(id).getFirst().gap() != null
                        || view.logs()
                                        .reader(id.logs(), queue.getTag())
                                        .backlog(jobs.taken(), Integer.MAX_VALUE)
                                        .records()
                                > 0;
                if (hasJobs) {
                    close();
                }
                return hasJobs;
            }
        };
    }

    /** The peer looks at a subscription shortly after each entry, and periodically. */
    private abstract class Pushed implements Subscription {
        final Deque<List<StoredRecord>> pages = new ArrayDeque<>();
        boolean isCaughtUp;
        private final CursorId id;
        private final Runnable listener;
        private final Runnable check = this::check;
        private final int history = peer.history;
        private CairnException failure;
        private boolean isScheduled;

        Pushed(CursorId id, Runnable listener) {
            this.id = id;
            this.listener = listener;
            peer.subscriptions.add(check);
            check();
        }

        /** Returns whether the listener gets a response. */
        abstract boolean serve(View view);

        final void check() {
            if (!isScheduled) {
                isScheduled = true;
                peer.scheduler.schedule(latency.get(), this::run);
            }
        }

        private void run() {
            isScheduled = false;
            if (peer.isDown || !peer.subscriptions.contains(check)) {
                return;
            }
            try (View view = peer.store.view()) {
                requireRead(view, id.logs());
                if (history != peer.history) {
                    fail(Errors.otherCluster());
                } else if (serve(view)) {
                    listener.run();
                }
            } catch (GapException e) {
                fail(ErrorWire.of(LogErrors.of(e.gap())));
            } catch (StatusRuntimeException e) {
                fail(ErrorWire.of(e));
            }
        }

        private void fail(CairnException cause) {
            failure = cause;
            if (cause.kind() == CairnException.Kind.FENCED) {
                pages.clear();
            }
            close();
            listener.run();
        }

        @Override
        public List<StoredRecord> poll() {
            if (!pages.isEmpty()) {
                check();
                return pages.removeFirst();
            }
            if (failure != null) {
                throw failure;
            }
            return List.of();
        }

        @Override
        public boolean isCaughtUp() {
            return isCaughtUp && failure == null;
        }

        @Override
        public boolean hasFailed() {
            return failure != null;
        }

        @Override
        public void close() {
            peer.subscriptions.remove(check);
        }
    }
}
