package io.cairn.server.rpc;

/**
 * The etcd version that Cairn's implemented features match. Clients parse it: Kubernetes, for one, requests watch
 * progress only from versions known to respond correctly.
 */
public final class EtcdVersion {
    /** Semantic version, without a leading v. */
    public static final String SERVER = "3.7.4";

    /** The major and minor version that all members agree on. */
    public static final String CLUSTER = "3.7.0";

    /** The storage schema version that this etcd release uses. */
    public static final String STORAGE = "3.7.0";

    private EtcdVersion() {}
}
