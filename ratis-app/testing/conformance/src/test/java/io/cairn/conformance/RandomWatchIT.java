package io.cairn.conformance;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.testkit.RequiresEtcd;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Random requests interleaved with random watches: from past, current, future and compacted revisions, some of them
 * invalid. etcd and Cairn must both deliver exactly the events that occurred.
 */
@RequiresEtcd
class RandomWatchIT {
    private static final int REQUESTS_PER_ROUND = 40;

    /** The maximum number of watches that stay active from one round to the next. */
    private static final int WATCHES_MAX = 24;

    @ParameterizedTest(name = "{1} rounds with {0} peers")
    @CsvSource({"1, 15", "3, 5"})
    void shouldDeliverWhatEtcdDelivers(int peers, int rounds, @TempDir Path directory) {
        compare(peers, rounds, directory);
    }

    @Test
    void shouldDeliverWhatEtcdDeliversInALongRun(@TempDir Path directory) {
        compare(1, 150, directory);
    }

    private static void compare(int peers, int rounds, Path directory) {
        long seed = SeededRandom.seed("RandomWatchIT with " + peers + " peers");
        SeededRandom random = new SeededRandom(seed);
        try (EtcdMember etcd = new EtcdMember(directory);
                CairnPeers cairn = new CairnPeers(peers, directory);
                WatchPair watches = new WatchPair(etcd.endpoint(), cairn.endpoint(1))) {
            ServerPair pair = new ServerPair(etcd.endpoint());
            RandomKvRequests kv = new RandomKvRequests(random, pair::revision);
            RandomRun run = new RandomRun(pair, cairn.endpoints(), random);
            for (int round = 0; round < rounds; round++) {
                for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
                    run.exchange(kv.next());
                }
                run.exchange(endOf(round));
                run.finish();
                // Wait for the events, which a follower may deliver late. The rest of this round has no writes.
                watches.compare(pair.revision());
                for (int i = random.below(4); i > 0; i--) {
                    watches.create(request(random, kv, pair.revision()), kv.compacted());
                }
                watches.compare(pair.revision());
                while (watches.ids().size() > WATCHES_MAX
                        || random.perMille(300) && !watches.ids().isEmpty()) {
                    watches.cancel(random.perMille(100) ? 1_000_000 + random.below(9) : random.one(watches.ids()));
                }
            }
            watches.sentByCairn().forEach(WatchRules::check);
            System.out.println("with " + peers + " peers: " + pair.exchanges() + " requests up to revision "
                    + pair.revision() + ", compacted " + kv.compacted() + "; " + watches.deliveries()
                    + " deliveries compared");
        }
    }

    private static PutRequest endOf(int round) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("round"))
                .setValue(ByteString.copyFromUtf8(Integer.toString(round)))
                .build();
    }

    private static WatchCreateRequest request(SeededRandom random, RandomKvRequests kv, long now) {
        ByteString key = random.perMille(50) ? ByteString.EMPTY : kv.keys().any();
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(random.perMille(700) ? kv.keys().end(key) : ByteString.EMPTY)
                .setPrevKv(random.perMille(500))
                .setFragment(random.perMille(200));
        long compacted = kv.compacted();
        switch (random.below(6)) {
            case 0 -> request.setStartRevision(0);
            case 1 -> request.setStartRevision(now + 1 + random.below(30));
            case 2 -> request.setStartRevision(Math.max(0, compacted - 1 - random.below(5)));
            // Skip the compacted revision: etcd 3.4.23 loses deletions there. WatchConformanceIT covers it.
            default -> request.setStartRevision(compacted + 1 + random.below((int) (now - compacted)));
        }
        if (random.perMille(200)) {
            request.addFiltersValue(random.below(2));
        }
        if (random.perMille(150)) {
            request.setWatchId(1 + random.below(30));
        }
        return request.build();
    }
}
