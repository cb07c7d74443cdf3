package io.cairn.etcd;

import io.cairn.common.CloseStack;
import io.cairn.etcd.corruption.FullChecks;
import io.cairn.etcd.lease.PeerLeases;
import io.cairn.etcd.space.Housekeeping;
import io.cairn.etcd.watch.WatchPump;
import io.cairn.log.FailStop;
import io.cairn.log.ReplicatedLog;

/** What a peer does for etcd's API whether or not clients are connected. */
record Backend(ReplicatedLog log, PeerLeases leases, WatchPump watches, Housekeeping housekeeping, FullChecks checks) {
    /** @param resources receives everything that has to be closed */
    static Backend open(ReplicatedLog log, EtcdOptions options, EtcdServer.Host host, CloseStack resources) {
        FailStop failStop = host.failStop();
        PeerLeases leases = resources.push(new PeerLeases(log, host.log(), failStop));
        log.register(leases);
        WatchPump watches = resources.push(new WatchPump(
                log::local, options.watchProgressInterval(), host.log().memory(), failStop));
        log.store().listen(watches);
        watches.start();
        Housekeeping housekeeping = resources.push(new Housekeeping(
                log,
                leases.proposals(),
                options.quotaBytes(),
                options.autoCompaction(),
                watches::deliveredRevision,
                failStop));
        FullChecks checks = resources.push(new FullChecks(log, options.corruptionChecks(), failStop));
        return new Backend(log, leases, watches, housekeeping, checks);
    }

    /** Call once the peer has joined its cluster. */
    void start() {
        housekeeping.start();
        leases.start();
        checks.start();
    }

    /** Ends the work that calls in progress do not need. */
    void stop() {
        CloseStack.inOrder(housekeeping::stop, checks);
    }
}
