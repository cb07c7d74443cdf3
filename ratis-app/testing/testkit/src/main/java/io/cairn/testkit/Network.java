package io.cairn.testkit;

import java.util.List;
import java.util.Set;

/** The network between peers, which are numbered from 1. One thread injects and heals faults, and any may query it. */
public sealed interface Network extends AutoCloseable permits Loopback, NetworkNamespaces {
    /** The faults that a network can inject. */
    enum Capability {
        /** Disconnecting one peer completely. */
        UNPLUG,
        /** Dropped packets, TCP resets and random packet loss between two peers, in one direction or both. */
        FILTER,
        /** Limited bandwidth. */
        SLOW,
        /** Added latency between peers. */
        DELAY
    }

    Set<Capability> capabilities();

    List<ServerAddress> addresses();

    /** Allocates an address for one more peer. */
    ServerAddress allocateAddress();

    /** Heals the injected faults. */
    void heal();

    @Override
    void close();
}
