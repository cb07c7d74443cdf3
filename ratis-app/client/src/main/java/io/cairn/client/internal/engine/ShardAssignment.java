package io.cairn.client.internal.engine;

import io.cairn.api.log.CursorShard;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Divides the shards of a cursor among the running consumers, without a coordinator. Each consumer takes the shards
 * that are free, and requests shards from a consumer that has at least two more than it has. The counts therefore end
 * up differing by at most one.
 *
 * @param acquire the indexes of the shards to consume, including those that this consumer already holds
 * @param request the indexes of the shards to request from their holders
 */
record ShardAssignment(Set<Integer> acquire, List<Integer> request) {
    /** @param lease this consumer's lease */
    static ShardAssignment of(List<CursorShard> shards, long lease, Random random) {
        Set<Integer> acquire = new HashSet<>();
        Map<Long, Integer> counts = new HashMap<>(Map.of(lease, 0));
        List<Integer> others = new ArrayList<>();
        for (int index = 0; index < shards.size(); index++) {
            CursorShard shard = shards.get(index);
            long holder = shard.getHolder() == 0 ? lease : shard.getHolder();
            long next = shard.getSuccessor() == 0 ? holder : shard.getSuccessor();
            counts.merge(next, 1, Integer::sum);
            if (next == lease && holder == lease) {
                acquire.add(index);
            } else if (shard.getSuccessor() == 0) {
                others.add(index);
            }
        }
        // The order is random, so that consumers that start together request different shards.
        Collections.shuffle(others, random);
        ToIntFunction<Integer> holderCount =
                index -> counts.getOrDefault(shards.get(index).getHolder(), 0);
        List<Integer> request = new ArrayList<>();
        while (!others.isEmpty()) {
            Integer index = Collections.max(others, Comparator.comparingInt(holderCount));
            int own = counts.getOrDefault(lease, 0);
            if (holderCount.applyAsInt(index) - own < 2) {
                break;
            }
            others.remove(/* element */ index);
            request.add(index);
            counts.merge(shards.get(index).getHolder(), -1, Integer::sum);
            counts.put(lease, own + 1);
        }
        return new ShardAssignment(acquire, request);
    }
}
