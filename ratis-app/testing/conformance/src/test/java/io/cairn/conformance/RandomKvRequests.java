package io.cairn.conformance;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.StatusRequest;
import java.util.List;
import java.util.function.LongSupplier;

/** Random KV requests, including invalid ones. Those known to crash etcd 3.4.23 or 3.7.4 are left out. */
final class RandomKvRequests {
    /** Leases that may exist. Keys are never attached to any other. */
    static final List<Long> LEASES = List.of(11L, 12L, 13L, 14L, -15L);

    private final SeededRandom random;
    private final Keys keys;
    private final LongSupplier revision;
    private long compacted;

    /** @param revision supplies the newest known revision */
    RandomKvRequests(SeededRandom random, LongSupplier revision) {
        this.random = random;
        this.keys = new Keys(random);
        this.revision = revision;
    }

    Keys keys() {
        return keys;
    }

    /** The revision of the newest compaction that was sent and must have worked. */
    long compacted() {
        return compacted;
    }

    Message next() {
        int choice = random.below(1000);
        if (choice < 330) {
            return put();
        }
        if (choice < 680) {
            return range();
        }
        if (choice < 740) {
            return deleteRange(true);
        }
        if (choice < 770) {
            return lease();
        }
        if (choice < 970) {
            return new TxnRequests(random, this).next();
        }
        if (choice < 982) {
            return compact();
        }
        if (choice < 996) {
            return HashKVRequest.newBuilder().setRevision(revisionToRead()).build();
        }
        return StatusRequest.getDefaultInstance();
    }

    /** No lease expires during a test, and TTLs are far enough apart to make the expiry order unambiguous. */
    private Message lease() {
        int which = random.below(LEASES.size());
        long id = LEASES.get(which);
        return switch (random.below(8)) {
            case 0, 1, 2 ->
                LeaseGrantRequest.newBuilder()
                        .setID(id)
                        .setTTL(random.perMille(30) ? 9_000_000_001L : 100_000L * (which + 1))
                        .build();
            case 3, 4 -> LeaseRevokeRequest.newBuilder().setID(id).build();
            case 5 -> LeaseLeasesRequest.getDefaultInstance();
            default ->
                LeaseTimeToLiveRequest.newBuilder()
                        .setID(id)
                        .setKeys(random.perMille(700))
                        .build();
        };
    }

    PutRequest put() {
        PutRequest.Builder put = PutRequest.newBuilder()
                .setKey(keys.given())
                .setValue(keys.value())
                .setPrevKv(random.perMille(300));
        if (random.perMille(60)) {
            put.setLease(random.one(LEASES));
        }
        if (random.perMille(60)) {
            put.setIgnoreValue(true);
            if (random.perMille(900)) {
                put.clearValue();
            }
        }
        if (random.perMille(60)) {
            put.setIgnoreLease(true);
            if (random.perMille(900)) {
                put.clearLease();
            }
        }
        return put.build();
    }

    RangeRequest range() {
        ByteString key = keys.given();
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(random.perMille(300) ? ByteString.EMPTY : keys.end(key))
                .setSerializable(random.perMille(300))
                .setKeysOnly(random.perMille(150))
                .setCountOnly(random.perMille(100));
        if (random.perMille(400)) {
            range.setLimit(random.one(List.of(1L, 1L, 2L, 3L, 7L, 100L, -1L, Long.MAX_VALUE)));
        }
        if (random.perMille(300)) {
            range.setRevision(revisionToRead());
        }
        if (random.perMille(400)) {
            range.setSortOrderValue(random.below(3)).setSortTargetValue(random.below(5));
        }
        if (random.perMille(200)) {
            range.setMinModRevision(bound()).setMaxModRevision(bound());
        }
        if (random.perMille(100)) {
            range.setMinCreateRevision(bound()).setMaxCreateRevision(bound());
        }
        return range.build();
    }

    /** A recent revision, usually not compacted; occasionally a future one. */
    long revisionToRead() {
        long now = revision.getAsLong();
        return switch (random.below(20)) {
            case 0 -> now + 1 + random.below(2);
            case 1 -> -random.below(3);
            case 2, 3 -> Math.max(0, compacted - 1 + random.below(3));
            case 4, 5, 6 -> now;
            default -> Math.max(1, now - random.below(40));
        };
    }

    private long bound() {
        return random.perMille(400) ? 0 : Math.max(0, revision.getAsLong() - random.below(60));
    }

    /** @param openEnd whether the range may extend to the end of the key space */
    DeleteRangeRequest deleteRange(boolean openEnd) {
        ByteString key = keys.given();
        // Usually delete few keys, or the store would soon be nearly empty.
        ByteString end = random.perMille(700) ? ByteString.EMPTY : keys.end(key);
        return DeleteRangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end.equals(Keys.ZERO) && !openEnd ? ByteString.EMPTY : end)
                .setPrevKv(random.perMille(400))
                .build();
    }

    private CompactionRequest compact() {
        long now = revision.getAsLong();
        long at = random.perMille(150) ? compacted - 1 + random.below(2) : now - random.below(30) + random.below(3);
        if (at > compacted && at <= now) {
            compacted = at;
        }
        // When no key is live, etcd's hash depends on the progress of its background deletion.
        return CompactionRequest.newBuilder().setRevision(at).setPhysical(true).build();
    }
}
