package io.cairn.log.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.log.Requester;
import io.cairn.log.peer.MemberFeatures.Responses;
import io.cairn.log.proto.FeaturesResponse;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.Restore;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Operation;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Seed;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class FirstVersionTest {
    private static final List<Participant> FOUNDERS =
            List.of(new Participant(1, "h:1", true), new Participant(2, "h:2", true));
    private static final Configuration MEMBERS = new Configuration(FOUNDERS, List.of());
    private static final FeaturesResponse NEW = FeaturesResponse.newBuilder()
            .setClusterVersion(ClusterVersion.LATEST)
            .build();

    private final SimulatedTime time = new SimulatedTime();
    private final Map<Long, FeaturesResponse> features = new HashMap<>(Map.of(1L, NEW, 2L, NEW));
    private Store store;

    @TempDir
    Path directory;

    @BeforeEach
    void found() throws IOException {
        store = Store.open(directory, StoreOptions.DEFAULTS);
        store.applyConfiguration(new Position(1, 1), MEMBERS);
    }

    @AfterEach
    void close() {
        store.close();
    }

    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        long index = store.position().index() + 1;
        store.apply(new Position(1, index), new Batch(1, 1, 1, index, List.of(command)));
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    }

    private int settled() throws InterruptedException {
        Supplier<CompletableFuture<Responses>> query =
                () -> CompletableFuture.completedFuture(new Responses(FOUNDERS, features));
        assertTrue(new FirstVersion(store, query, this::apply, time).settle());
        return store.versions().cluster();
    }

    @Test
    void shouldRaiseANewClusterOnce() throws InterruptedException {
        assertEquals(ClusterVersion.LATEST, settled());
        settled();
        assertEquals(2, store.position().index());
        assertFalse(store.versions().machineKeysAreShared());
    }

    @Test
    void shouldWaitForASlowFounderAndRespectItsOlderBuild() throws InterruptedException {
        features.remove(2L);
        time.newScheduler()
                .schedule(Duration.ofSeconds(2), () -> features.put(2L, FeaturesResponse.getDefaultInstance()));
        assertEquals(ClusterVersion.INITIAL, settled());
    }

    @Test
    void shouldGoOnWithoutAFounderThatCrashed() throws InterruptedException {
        features.remove(2L);
        assertEquals(ClusterVersion.LATEST, settled());
    }

    static List<Command> tracesOfService() {
        return List.of(
                new Command.PublishEntryLimit(1, 1 << 30),
                new Command.PublishMember(1, "n1", List.of("http://h:1"), List.of("http://h:3")),
                Operation.Put.of(Bytes.utf8("k"), Bytes.EMPTY));
    }

    @ParameterizedTest
    @MethodSource("tracesOfService")
    void shouldLeaveAClusterThatHasServed(Command trace) throws InterruptedException {
        apply(trace, Requester.CLUSTER);
        assertEquals(ClusterVersion.INITIAL, settled());
    }

    /** The source of an import is 0. */
    @ParameterizedTest
    @ValueSource(longs = {0, 77})
    void shouldRaiseAnImportButNoRestoreOfCairn(long source) throws Exception {
        store.close();
        List<Member> members = List.of(new Member(1, "n1", List.of("http://h:1"), List.of(), true));
        Seed.initialize(directory, new Seed.NewCluster(members, MEMBERS, new Restore(source, 1, 1000, 1), true));
        store = Store.open(directory, StoreOptions.DEFAULTS);
        assertEquals(source == 0 ? ClusterVersion.LATEST : ClusterVersion.INITIAL, settled());
    }
}
