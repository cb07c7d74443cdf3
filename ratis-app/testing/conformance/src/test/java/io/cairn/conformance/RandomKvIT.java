package io.cairn.conformance;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.testkit.RequiresEtcd;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Thousands of random requests, each sent to a real etcd and to Cairn, over one peer and over three. */
@RequiresEtcd
class RandomKvIT {
    @ParameterizedTest(name = "{1} requests to {0} peers")
    @CsvSource({"1, 1500", "3, 300"})
    void shouldRespondLikeEtcd(int peers, int requests, @TempDir Path directory) {
        compare(peers, requests, directory);
    }

    @Test
    void shouldRespondLikeEtcdInALongRun(@TempDir Path directory) {
        compare(1, 6_000, directory);
    }

    /** Found by random testing. Only a new store can be compacted at 0, so this case needs its own servers. */
    @Test
    void shouldHashTheNewestRevisionAfterACompactionAtZero(@TempDir Path directory) {
        try (EtcdMember etcd = new EtcdMember(directory);
                CairnPeers cairn = new CairnPeers(1, directory)) {
            RandomRun run = new RandomRun(new ServerPair(etcd.endpoint()), cairn.endpoints(), new SeededRandom(0));
            CompactionRequest.Builder compaction =
                    CompactionRequest.newBuilder().setPhysical(true);
            run.exchange(compaction.setRevision(0).build());
            run.exchange(compaction.setRevision(1).build());
            run.exchange(HashKVRequest.getDefaultInstance());
            run.finish();
        }
    }

    private static void compare(int peers, int requests, Path directory) {
        long seed = SeededRandom.seed("RandomKvIT with " + peers + " peers");
        long from = System.nanoTime();
        try (EtcdMember etcd = new EtcdMember(directory);
                CairnPeers cairn = new CairnPeers(peers, directory)) {
            ServerPair pair = new ServerPair(etcd.endpoint());
            SeededRandom random = new SeededRandom(seed);
            RandomKvRequests kv = new RandomKvRequests(random, pair::revision);
            RandomRun run = new RandomRun(pair, cairn.endpoints(), random);
            for (int i = 0; i < requests; i++) {
                run.exchange(kv.next());
            }
            run.finish();
            Duration took = Duration.ofNanos(System.nanoTime() - from);
            System.out.println("with " + peers + " peers: " + pair.exchanges() + " requests in " + took.toSeconds()
                    + " s, up to revision " + pair.revision() + "; matching errors: "
                    + pair.errors().size() + " kinds; differences allowed: " + pair.allowed());
        }
    }
}
