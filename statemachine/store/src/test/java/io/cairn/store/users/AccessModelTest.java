package io.cairn.store.users;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.users.UserRights.KeySet;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Compares random unions of ranges with a brute-force check at every boundary. */
class AccessModelTest {
    private static final int RUNS = 20_000;
    private static final int GRANTS_MAX = 6;
    private static final String[] BOUNDS = {"\0", "a", "a\0", "aa", "ab", "b", "b\0", "ba", "c", "\u007f"};

    private static Bytes bound(Random random) {
        return Bytes.utf8(BOUNDS[random.nextInt(BOUNDS.length)]);
    }

    /**
     * Returns a range that a client could send. It is a single key, an open-ended range, or a range with a random end,
     * which may precede its start.
     */
    private static KeyRange range(Random random) {
        Bytes start = bound(random);
        return switch (random.nextInt(4)) {
            case 0 -> KeyRange.single(start);
            case 1 -> new KeyRange(start, null);
            default -> new KeyRange(start, bound(random));
        };
    }

    /** Coverage is constant between adjacent bounds, so the lower bound represents all keys between them. */
    private static boolean covers(List<KeyRange> grants, KeyRange wanted) {
        if (wanted.isEmpty()) {
            return covers(grants, KeyRange.single(wanted.start()));
        }
        List<Bytes> places = new ArrayList<>(List.of(wanted.start()));
        for (String text : BOUNDS) {
            places.add(Bytes.utf8(text));
            places.add(Bytes.utf8(text).next());
        }
        return places.stream()
                .filter(wanted::contains)
                .allMatch(key -> grants.stream().anyMatch(grant -> grant.contains(key)));
    }

    @Test
    void shouldCoverWhatItsRangesCoverTogether() {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("AccessModelTest: -Dcairn.seed=" + seed);
        Random random = new Random(seed);
        int covered = 0;
        for (int run = 0; run < RUNS; run++) {
            KeySet set = new KeySet();
            List<KeyRange> grants = new ArrayList<>();
            for (int n = random.nextInt(GRANTS_MAX); n >= 0; n--) {
                KeyRange grant = range(random);
                if (!grant.isEmpty()) {
                    grants.add(grant);
                    set.add(grant);
                }
            }
            KeyRange wanted = range(random);
            boolean expected = covers(grants, wanted);
            assertEquals(expected, set.covers(wanted), () -> "seed " + seed + ": " + grants + " for " + wanted);
            covered += expected ? 1 : 0;
        }
        assertTrue(covered > RUNS / 10 && covered < RUNS * 9 / 10, covered + " of " + RUNS);
    }
}
