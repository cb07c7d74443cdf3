package io.cairn.chaos.load;

import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;

/** The granted leases that are believed to be alive. Thread-safe. */
final class GrantedLeases {
    private final List<Long> granted = new CopyOnWriteArrayList<>();

    void add(long id) {
        granted.add(id);
    }

    void remove(long id) {
        granted.remove(id);
    }

    /** Returns a random lease, or 0 if there is none. In a put, 0 means no lease. */
    long any(Random random) {
        Object[] now = granted.toArray();
        return now.length == 0 ? 0 : (Long) now[random.nextInt(now.length)];
    }
}
