package io.cairn.conformance;

import io.cairn.client.CairnClient;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;

/**
 * Acquires a lock and waits until another client announces that it has taken the lock over. Then prints whether this
 * process still considers the lock held, and whether a guarded write succeeds.
 */
final class PausedHolder {
    /** The key that the other client writes after it has taken over the lock. */
    static final String TAKEN = "taken";

    static final String HOLDS = "holds the lock\n";
    static final String AFTERWARDS = "held: false, guarded write: false\n";

    private static final Duration LONGER_THAN_THE_PAUSE = Duration.ofMinutes(2);

    private PausedHolder() {}

    /** Arguments: an endpoint and the name of the lock. */
    public static void main(String[] args) throws InterruptedException {
        try (CairnClient client = CairnClient.builder(List.of(args[0]))
                        .requestTimeout(LONGER_THAN_THE_PAUSE)
                        .build();
                HeldLock lock = Locks.of(client).acquire(args[1])) {
            System.out.print(HOLDS);
            Await.until("the lock is taken over", () -> client.kv().get(TAKEN).isPresent());
            boolean held = lock.isHeld();
            Txn write = Txn.when(lock.guard()).then(Op.put("written", "too late"));
            boolean written = client.kv().commit(write).succeeded();
            System.out.print("held: " + held + ", guarded write: " + written + "\n");
        }
    }
}
