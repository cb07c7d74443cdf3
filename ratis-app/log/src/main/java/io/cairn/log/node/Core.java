package io.cairn.log.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.log.FailStop;
import io.cairn.log.LogOptions;
import io.cairn.log.StartRefusedException;
import io.cairn.log.apply.ApplyMeter;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.Identity;
import io.cairn.log.bootstrap.OpenedState;
import io.cairn.log.bootstrap.SnapshotInstall;
import io.cairn.log.metrics.LogMetrics;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.ratis.RatisLog;
import io.cairn.log.transport.PeerTransport;
import io.cairn.statemachine.store.Store;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.function.LongSupplier;

/**
 * What every part of a {@link RaftNode} builds on.
 *
 * @param identity this process among all that ever ran as this member
 * @param proposerLoop on the event loop of the calls to other peers
 */
record Core(
        LogOptions options,
        Clock clock,
        DataDirectory directory,
        OwnIdentity identity,
        OpenedState state,
        ApplyProgress progress,
        RatisLog log,
        PeerNetwork network,
        StepLoop proposerLoop,
        LogMetrics metrics,
        FailStop failStop) {

    static Core open(LogOptions options, RaftNode.Host host, CloseStack resources)
            throws IOException, StartRefusedException {
        DataDirectory directory = host.directory();
        OpenedState state = StateLoader.open(options, directory, host.tls());
        resources.push(state.store());
        PeerTransport transport = resources.push(host.loops().transport(host.tls()));

        Clock clock = Clock.SYSTEM;
        Identity identity = directory.identity();
        RatisLog log = new RatisLog();
        LongSupplier clusterId = () -> directory.identity().clusterId();
        PeerCalls calls = new PeerCalls(
                transport::call,
                identity.id(),
                clusterId,
                id -> log.configuration().address(id).orElse(null));
        LogMetrics metrics = new LogMetrics(host.metrics());
        return new Core(
                options,
                clock,
                directory,
                new OwnIdentity(identity.id(), identity.incarnation(), new SecureRandom().nextLong()),
                state,
                new ApplyProgress(state.store(), state.from(), new ApplyMeter(metrics, clock)),
                log,
                new PeerNetwork(identity.id(), log::configuration, calls, new PeerService(identity.id(), clusterId)),
                transport.newStepLoop(),
                metrics,
                host.failStop());
    }

    long id() {
        return identity.id();
    }

    Store store() {
        return state.store();
    }

    SnapshotInstall install() {
        return new SnapshotInstall(directory, state.store(), state.snapshots());
    }

    PeerCalls calls() {
        return network.calls();
    }

    void serve(CallCase kind, PeerService.Call call) {
        network.service().serve(kind, call);
    }
}
