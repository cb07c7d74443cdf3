package io.cairn.server;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.SpoolDisk;
import io.cairn.server.etcd.auth.SimpleTokens;
import io.cairn.server.etcd.kv.KvService;
import io.cairn.server.logs.CursorLags;
import io.cairn.server.logs.LogService;
import io.cairn.server.logs.Subscriptions;
import io.cairn.server.machine.MachineDataService;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.port.GrpcServices;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.RequestLimits;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Workers;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.model.TokenKey;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the keys, the logs and the state machine's data of a store to this process alone, with the services of a peer.
 * It checks no permissions, and rejects every write. Thread-safe.
 */
public final class ReadOnlyServer implements AutoCloseable {
    private static final RequestLimits LIMITS = new RequestLimits(1 << 20, 1, Integer.MAX_VALUE);
    private static final Duration NEVER = Duration.ofDays(1);

    private final CloseStack resources = new CloseStack();
    private final GrpcServices grpc;

    /**
     * @param spoolDirectory holds the responses that do not fit into memory
     * @param faults is told why the store could not be read, before the call fails
     */
    public ReadOnlyServer(Store store, long clusterId, Path spoolDirectory, Consumer<Throwable> faults)
            throws IOException {
        MetricRegistry metrics = new MetricRegistry();
        PortBudgets budgets =
                PortBudgets.ofClientPort(MemoryPlan.DEFAULT, new SpoolDisk(spoolDirectory, _ -> Long.MAX_VALUE));
        Replies replies = new Replies(
                resources.push(new Workers()),
                new Failures(faults),
                new SlowRequests(NEVER, Clock.SYSTEM),
                budgets.spools());
        ServiceContext context =
                new ServiceContext(new NoPeer(clusterId), (_, _) -> refused(), new StoreReads(store), LIMITS, replies);
        grpc = resources.push(new GrpcServices(
                context,
                List.of(
                        new KvService(context, (_, _) -> refused(), new KvCounts(metrics)),
                        new LogService(context, new Subscriptions(MemoryPlan.DEFAULT), new CursorLags(Clock.SYSTEM)),
                        new MachineDataService(context)),
                new SimpleTokens(NEVER, Clock.SYSTEM),
                budgets,
                new GrpcServices.Telemetry(metrics, new TrafficMonitor(Clock.SYSTEM), null),
                NEVER,
                new PooledScheduler("leader-check")));
        grpc.open();
    }

    private static <T> CompletableFuture<T> refused() {
        return CompletableFuture.failedFuture(Status.FAILED_PRECONDITION
                .withDescription("cairn: offline data cannot be changed")
                .asRuntimeException());
    }

    /** Returns a builder for a channel to this server. */
    public ManagedChannelBuilder<?> channel() {
        return grpc.channel();
    }

    @Override
    public void close() {
        resources.close();
    }

    private record StoreReads(Store store) implements Reads {
        @Override
        public CompletableFuture<View> linearizable() {
            return CompletableFuture.completedFuture(local());
        }

        @Override
        public CompletableFuture<View> fresh(Duration atMost) {
            return linearizable();
        }

        @Override
        public @Nullable TokenKey tokenKey() {
            return null;
        }

        @Override
        public View local() {
            return store.unrestrictedView();
        }
    }

    private record NoPeer(long clusterId) implements PeerInfo {
        @Override
        public Bytes sharedSecret() {
            return Bytes.EMPTY;
        }

        @Override
        public long memberId() {
            return 0;
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public long leaderId() {
            return 0;
        }

        @Override
        public Role role() {
            return Role.FOLLOWER;
        }

        @Override
        public boolean isReadReplica() {
            return false;
        }

        @Override
        public boolean isDiskStalled() {
            return false;
        }

        @Override
        public boolean ignoresClockJump() {
            return false;
        }

        @Override
        public void confirmClockJump() {}

        @Override
        public PeerStatusResponse status() {
            return PeerStatusResponse.getDefaultInstance();
        }
    }
}
