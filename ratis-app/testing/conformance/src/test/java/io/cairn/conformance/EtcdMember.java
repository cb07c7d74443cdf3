package io.cairn.conformance;

import io.cairn.testkit.RealEtcd;
import java.nio.file.Path;

/** A real etcd, and its endpoint for comparison with Cairn. */
final class EtcdMember implements AutoCloseable {
    private final RealEtcd etcd;
    private final ComparedServer endpoint;

    /** Blocks until etcd responds. */
    EtcdMember(Path directory) {
        etcd = new RealEtcd(directory);
        endpoint = new ComparedServer("etcd", etcd.address());
        endpoint.awaitReady(etcd::tail);
    }

    ComparedServer endpoint() {
        return endpoint;
    }

    @Override
    public void close() {
        endpoint.close();
        if (!etcd.alive()) {
            System.out.println("etcd crashed during the test; its output:\n" + etcd.tail());
        }
        etcd.close();
    }
}
