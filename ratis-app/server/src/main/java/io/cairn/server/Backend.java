package io.cairn.server;

import io.cairn.common.CloseStack;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.directory.EtcdOrigin;
import io.cairn.server.config.ApiOptions;
import io.cairn.server.etcd.lease.PeerLeases;
import io.cairn.server.etcd.watch.WatchHeartbeat;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.integrity.FullChecks;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.server.space.SpaceMaintenance;

/** The parts of etcd's API that run on a peer whether or not clients are connected. */
record Backend(
        ReplicatedStore replicated,
        PeerLeases leases,
        WatchPump watches,
        SpaceMaintenance spaceMaintenance,
        FullChecks checks) {
    /**
     * Creates the components.
     *
     * @param resources the stack that receives everything that has to be closed
     */
    static Backend open(ReplicatedStore replicated, ApiOptions options, ApiServer.Host host, CloseStack resources) {
        FailStop failStop = host.failStop();
        PeerLeases leases = resources.push(new PeerLeases(replicated, host.consensus(), failStop));
        replicated.consensus().register(leases);
        WatchPump watches = resources.push(new WatchPump(
                replicated::local,
                options.watchProgressInterval(),
                host.consensus().memory(),
                failStop));
        replicated.store().listen(watches);

        resources.push(new WatchHeartbeat(replicated.consensus(), watches));
        SpaceMaintenance spaceMaintenance = resources.push(new SpaceMaintenance(
                replicated,
                options.quotaBytes(),
                options.autoCompaction(),
                () -> EtcdOrigin.isMarked(host.consensus().dataDir()),
                watches::deliveredRevision,
                failStop));
        FullChecks checks = resources.push(
                new FullChecks(replicated, host.independentMajority(), options.corruptionChecks(), failStop));
        return new Backend(replicated, leases, watches, spaceMaintenance, checks);
    }

    /** Starts the background work. Call this method once the peer has joined its cluster. */
    void start() {
        spaceMaintenance.start();
        leases.start();
        checks.start();
    }

    /** Stops the background work that calls in progress do not depend on. */
    void stop() {
        CloseStack.inOrder(spaceMaintenance::stop, checks);
    }
}
