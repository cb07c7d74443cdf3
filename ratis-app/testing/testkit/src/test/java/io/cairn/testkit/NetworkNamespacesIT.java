package io.cairn.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Test;

class NetworkNamespacesIT {
    private static final int ROUNDS = 10;

    /** The kernel removes a namespace asynchronously; its link's name must still be reusable immediately. */
    @Test
    void shouldBeMadeAgainRightAfterItsEnd() {
        assumeTrue(NetworkNamespaces.isSupported(), "no network namespaces here");
        for (int round = 0; round < ROUNDS; round++) {
            try (NetworkNamespaces network = new NetworkNamespaces(2)) {
                assertEquals(2, network.addresses().size());
            }
        }
    }
}
