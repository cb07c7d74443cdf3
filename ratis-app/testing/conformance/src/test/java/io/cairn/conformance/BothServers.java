package io.cairn.conformance;

import io.cairn.testkit.RealEtcd;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * For tests that run separately against Cairn and, if available, a real etcd. The etcd run confirms that the test
 * expects etcd's behavior.
 */
final class BothServers implements AutoCloseable {
    private final CairnPeers cairn;
    private final @Nullable EtcdMember etcd;
    private final Map<String, List<ComparedServer>> endpoints = new LinkedHashMap<>();

    BothServers(Path directory) {
        this(1, directory);
    }

    /** @param peers the number of Cairn peers; etcd always has one member */
    BothServers(int peers, Path directory) {
        cairn = new CairnPeers(peers, directory);
        endpoints.put("cairn", cairn.endpoints());
        if (System.getProperty(RealEtcd.BIN, "").isEmpty()) {
            System.out.println("SKIPPED: these tests do not run against etcd; pass -D" + RealEtcd.BIN + "=<directory>");
            etcd = null;
        } else {
            etcd = new EtcdMember(directory);
            endpoints.put("etcd", List.of(etcd.endpoint()));
        }
    }

    Set<String> names() {
        return endpoints.keySet();
    }

    /** The named server's first endpoint. */
    ComparedServer endpoint(String name) {
        return endpoints(name).get(0);
    }

    List<ComparedServer> endpoints(String name) {
        return endpoints.get(name);
    }

    @Override
    public void close() {
        cairn.close();
        if (etcd != null) {
            etcd.close();
        }
    }
}
