package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Retention;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers group entries into runs differently, so the grouping must have no effect on the state or on any outcome. */
@Tag("thorough")
class EntryRunTest {
    private static final int ENTRIES = 1500;

    @TempDir
    private Path directory;

    @Test
    void shouldApplyARunExactlyLikeItsEntriesOneByOne() throws IOException {
        long seed = new Random().nextLong();
        RandomCommands commands = new RandomCommands(seed);
        try (Fixture single = new Fixture(directory.resolve("single"));
                Fixture grouped = new Fixture(directory.resolve("grouped"))) {
            List<CommittedEntry> run = new ArrayList<>();
            List<List<BatchResult>> expected = new ArrayList<>();
            for (int i = 0; i < ENTRIES; i++) {
                single.timeMillis += commands.random.nextInt(3000);
                Command command = i == 0 ? new Upgrade(ClusterVersion.V1_1, null) : next(commands, single);
                CommittedEntry entry = new CommittedEntry(
                        single.next(), new Entry(single.timeMillis, List.of(single.batch(command))), 0);
                single.store.apply(List.of(entry), (applied, results) -> expected.add(results));
                run.add(entry);
                if (commands.oneIn(20)) {
                    List<List<BatchResult>> actual = new ArrayList<>();
                    grouped.store.apply(run, (applied, results) -> actual.add(results));
                    assertEquals(expected.toString(), actual.toString(), "seed " + seed);
                    assertEquals(state(single), state(grouped), "seed " + seed);
                    run.clear();
                    expected.clear();
                }
            }
        }
    }

    private static Command next(RandomCommands commands, Fixture peer) {
        String log = "log" + commands.random.nextInt(3);
        return switch (commands.random.nextInt(30)) {
            case 0 -> new Trim(log, commands.random.nextInt(200));
            case 1 -> new Retain(log, new Retention(commands.random.nextInt(20), 0, commands.oneIn(2) ? 0 : 10_000));
            case 2, 3, 4, 5, 6, 7, 8, 9, 10, 11 ->
                Fixture.append(log, commands.oneIn(10) ? 5 : 0, "a", "r" + peer.index);
            default -> commands.command(peer.store.status().revision(), peer.index);
        };
    }

    private static List<Object> state(Fixture peer) {
        try (View view = peer.store.view()) {
            return List.of(
                    peer.store.cluster(), view.stateHash(), view.usage(), peer.all(), peer.store.nextDueMillis());
        }
    }
}
