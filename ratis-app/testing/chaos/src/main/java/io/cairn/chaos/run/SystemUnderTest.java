package io.cairn.chaos.run;

import io.cairn.chaos.fault.Faults;
import java.nio.file.Path;
import java.util.List;

/** The system under test. */
enum SystemUnderTest {
    CAIRN,
    /**
     * An etcd version that is known to violate its guarantees occasionally. It serves as a control experiment for the
     * harness and the checks, so a violation is reported but does not fail the run.
     */
    ETCD;

    /** The faults that need only processes, a network and the etcd API. */
    private static final List<String> OF_ANY_SYSTEM = List.of(
            "pause-leader",
            "kill-leader",
            "isolate-leader",
            "kill-all",
            "deaf-leader",
            "mute-leader",
            "kill-follower",
            "transfer",
            "resets",
            "loss",
            "bridge",
            "isolate-follower",
            "one-way",
            "pause-follower",
            "unplug",
            "slow-line");

    /** @throws IllegalArgumentException if the name is unknown */
    static SystemUnderTest of(String name) {
        return switch (name) {
            case "cairn" -> CAIRN;
            case "etcd" -> ETCD;
            default -> throw new IllegalArgumentException("unknown system " + name + "; expected one of: cairn, etcd");
        };
    }

    List<String> faults() {
        return this == CAIRN ? Faults.names() : OF_ANY_SYSTEM;
    }

    /** Returns the base directory of the scripts that start this system's processes. */
    Path home(Path checkout) {
        return this == CAIRN ? checkout : checkout.resolve("scripts/dev/control");
    }
}
