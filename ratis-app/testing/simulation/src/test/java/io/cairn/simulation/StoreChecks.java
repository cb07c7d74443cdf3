package io.cairn.simulation;

import io.cairn.common.Bytes;
import io.cairn.store.View;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.CommandText;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.row.RowUsage;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks the rows and files of the store. */
record StoreChecks(Simulation run) {
    /** Runs an event that replaces the store by a copy. */
    void requireSameAfter(Runnable event) {
        Function<View, List<Object>> state =
                view -> List.of(view.lastEntry(), view.checksum(), view.stateHash(), view.usage());
        List<Object> before = run.peer.read(state);
        event.run();
        run.machine.takeCalls();
        Check.COPIES_AGREE.requireEqual(before, run.peer.read(state), () -> "the entry, checksum, hash and usage");
    }

    private void visitUserData(BiConsumer<Bytes, byte[]> visitor) {
        try (View view = run.peer.store.view();
                UserDataExport rows = view.exportUserData()) {
            for (byte[] item = rows.next() == null ? null : rows.next(); item != null; item = rows.next()) {
                ByteReader in = new ByteReader(item);
                visitor.accept(in.readBytes(), in.readBytes().unsafeArray());
            }
        }
    }

    void requireGoneFromRows() {
        if (run.model().purged.isEmpty()) {
            return;
        }
        run.coverage.saw("purged secrets");
        BiConsumer<Bytes, byte[]> check = (key, row) -> {
            requireGone(key.unsafeArray(), () -> "a key");
            requireGone(row, () -> "the row " + CommandText.shown(key));
        };
        run.recorder.inspection = scope -> scope.rows().meta().rows(Bytes.EMPTY, check);
        run.peer.apply(new Tick());
        visitUserData(check);
    }

    void requireGoneFrom(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                requireGone(Files.readAllBytes(file), () -> "the file " + file.getFileName());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void requireGone(byte[] bytes, Supplier<String> where) {
        Content.secretsIn(bytes)
                .forEach(secret -> Check.REMOVED_MEANS_GONE.require(
                        !run.model().purged.contains(secret), () -> where.get() + " has " + secret));
    }

    void requireUsageOfRows() {
        Map<UserDataRows, RowUsage> counted = new HashMap<>(LogView.USAGE);
        counted.putAll(MachineRows.USAGE);
        counted.putAll(IdempotencyKeys.USAGE);
        List<UserDataUsage> rows = new ArrayList<>();
        visitUserData((key, row) -> rows.add(counted.getOrDefault(UserDataRows.of(key), (_, _) -> UserDataUsage.NONE)
                .of(key, row)));
        UserDataUsage stored = run.peer.store.usage();
        Check.COPIES_AGREE.requireEqual(
                rows.stream().reduce(UserDataUsage.NONE, (sum, row) -> sum.plus(1, row)), stored, () -> "the usage");
        Check.COPIES_AGREE.requireEqual(
                run.model().existing().count(), stored.records(), () -> "the records that count against the quota");
    }
}
