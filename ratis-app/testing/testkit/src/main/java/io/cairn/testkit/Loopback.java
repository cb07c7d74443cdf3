package io.cairn.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A network with all peers on the loopback address, for users who cannot create network namespaces. It does not support
 * fault injection.
 */
public final class Loopback implements Network {
    private final List<ServerAddress> addresses = new ArrayList<>();

    public Loopback(int size) {
        for (int i = 0; i < size; i++) {
            allocateAddress();
        }
    }

    @Override
    public ServerAddress allocateAddress() {
        ServerAddress address = ServerAddress.onLoopback();
        addresses.add(address);
        return address;
    }

    @Override
    public Set<Capability> capabilities() {
        return Set.of();
    }

    @Override
    public List<ServerAddress> addresses() {
        return List.copyOf(addresses);
    }

    @Override
    public void heal() {}

    @Override
    public void close() {}
}
