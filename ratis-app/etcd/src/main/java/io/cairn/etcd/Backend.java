package io.cairn.etcd;

import io.cairn.common.CloseStack;
import io.cairn.etcd.corruption.ApplicationHashes;
import io.cairn.etcd.corruption.CorruptionCheck;
import io.cairn.etcd.corruption.HashService;
import io.cairn.etcd.lease.PeerLeases;
import io.cairn.etcd.space.Housekeeping;
import io.cairn.etcd.watch.WatchPump;
import io.cairn.log.FailStop;
import io.cairn.log.Replica;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.proto.PeerRequest.CallCase;

/** What a peer does for etcd's API whether or not clients are connected. */
record Backend(
        ReplicatedLog log,
        PeerLeases leases,
        WatchPump watches,
        Housekeeping housekeeping,
        HashService hashes,
        ApplicationHashes applicationHashes,
        CorruptionCheck corruption) {
    /** @param resources receives everything that has to be closed */
    static Backend open(ReplicatedLog log, EtcdOptions options, EtcdServer.Host host, CloseStack resources) {
        Replica replica = log.replica();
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
        HashService hashes = resources.push(new HashService(log::local, replica.appliedIndex(), failStop));
        replica.network().service().serve(CallCase.HISTORY_HASH, hashes);
        ApplicationHashes applicationHashes =
                resources.push(new ApplicationHashes(log.store(), replica.network(), failStop));
        CorruptionCheck corruption = resources.push(new CorruptionCheck(
                options.corruptionChecks(),
                log::local,
                applicationHashes,
                replica.network(),
                replica.raft()::leadsReady,
                log,
                failStop));
        return new Backend(log, leases, watches, housekeeping, hashes, applicationHashes, corruption);
    }

    /** Call once the peer has joined its cluster. */
    void start() {
        housekeeping.start();
        leases.start();
    }

    /** Ends the work that calls in progress do not need. */
    void stop() {
        CloseStack.inOrder(housekeeping::stop, corruption, hashes, applicationHashes);
    }
}
