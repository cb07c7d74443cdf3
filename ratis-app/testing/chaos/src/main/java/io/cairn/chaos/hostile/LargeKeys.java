package io.cairn.chaos.hostile;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.testkit.Await;
import java.time.Duration;

/** The data that hostile clients read. It is written before a run's history begins, under a prefix that no other client reads. */
public final class LargeKeys {
    /** The number of keys, which is also their total size in MiB. This is an eighth of a peer's heap in these runs. */
    static final int COUNT = 32;

    /**
     * The value of each key. It consists of zeros, which compress well enough to fit on the small disks that disk
     * faults use.
     */
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1 << 20]);

    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private LargeKeys() {}

    public static void write(PeerClient peer) {
        for (int i = 0; i < COUNT; i++) {
            PutRequest put =
                    PutRequest.newBuilder().setKey(key(i)).setValue(VALUE).build();
            Await.until(
                    "a large key is accepted", () -> peer.kv(TIMEOUT).put(put).hasHeader());
        }
    }

    static RangeRequest first(int count) {
        return RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(count)).build();
    }

    /** Returns a key that never exists. */
    static ByteString missing() {
        return key(COUNT);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format("z/%02d", number));
    }
}
