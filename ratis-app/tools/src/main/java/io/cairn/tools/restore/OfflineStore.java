package io.cairn.tools.restore;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.internal.Connections;
import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Verification;
import io.cairn.server.ReadOnlyServer;
import io.cairn.store.SpaceUsage;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A temporary store that began with the files of a snapshot, a backup or a stopped peer. It links to those files, and
 * never changes them. Closing it deletes what it has written. Not thread-safe.
 */
public final class OfflineStore implements AutoCloseable {
    /** What the files were found in. */
    public enum Kind {
        SNAPSHOT,
        BACKUP,
        DATA_DIRECTORY,
        SNAPSHOT_FILE
    }

    /**
     * @param clusterId 0 for a snapshot file
     * @param manifest the checksums of the files, which only snapshots and backups have
     */
    record Origin(Kind kind, String name, Path files, long clusterId, Optional<Manifest> manifest) {}

    private final CloseStack resources;
    private final Origin origin;
    private final Path scratch;
    private final Store store;

    /** @param resources are closed with this store */
    OfflineStore(Origin origin, Path scratch, CloseStack resources) throws IOException {
        this.resources = resources;
        this.origin = origin;
        this.scratch = scratch;
        Path directory = scratch.resolve("store");
        StoreSeeder.borrow(origin.files(), directory);
        try {
            this.store = resources.push(Store.open(directory, StoreOptions.DEFAULTS));
        } catch (IOException e) {
            // The user does not know the temporary directory.
            throw new IOException(
                    ToolException.describe(e)
                            .replace(Inspection.live(directory).toString(), origin.name())
                            .replace(directory.toString(), origin.name()),
                    e);
        }
        store.skipLastFlush();
    }

    /** Returns 0 for a snapshot file. */
    public long clusterId() {
        return origin.clusterId();
    }

    /** Returns the store, whose changes are lost when it is closed. */
    public Store store() {
        return store;
    }

    /** Reads keys, logs or the state machine's data. */
    public interface Reader<T> {
        T read(CairnClient client) throws IOException, InterruptedException;
    }

    /**
     * Runs the reader with a client of this store.
     *
     * @throws ToolException if a part of a file that it reads is corrupt
     */
    public <T> T read(Reader<T> reader) throws IOException, InterruptedException {
        AtomicReference<@Nullable Throwable> fault = new AtomicReference<>();
        try {
            return reader.read(connect(fault::set));
        } catch (CairnException e) {
            Throwable cause = fault.get();
            if (cause == null) {
                throw e;
            }
            throw unreadable(origin.name(), cause);
        }
    }

    private CairnClient connect(Consumer<Throwable> faults) throws IOException {
        ReadOnlyServer server = resources.push(new ReadOnlyServer(store, clusterId(), scratch, faults));
        // A scan that has no other process to wait for ends by itself.
        return resources.push(ScopedValue.where(Connections.IN_PROCESS, server::channel)
                .call(() -> CairnClient.builder(List.of("offline:1"))
                        .discoverEndpoints(false)
                        .requestTimeout(Duration.ofHours(1))
                        .build()));
    }

    /**
     * Verifies all files, and meanwhile measures the data.
     *
     * @param depth see {@link SpaceUsage#of}
     * @throws ToolException if a file is corrupt
     */
    public StoreReport inspect(int depth, ToolListener listener) throws IOException {
        AtomicLong read = new AtomicLong();
        long total = DurableFiles.totalSize(origin.files());
        FutureTask<Void> blocks = new FutureTask<>(
                () -> store.tables()
                        .verify(bytes -> listener.progress("verifying", Math.min(total, read.addAndGet(bytes)), total)),
                null);
        Thread verifier = Thread.ofPlatform().name("cairn-verify").daemon().start(blocks);
        try (View view = store.view()) {
            if (origin.manifest().isPresent()) {
                Verification.contents(origin.files(), origin.manifest().get());
            }
            SpaceUsage usage = SpaceUsage.of(view, depth);
            blocks.get();
            return StoreReport.of(origin, total, view, usage);
        } catch (CorruptSnapshotException | FaultException e) {
            throw unreadable(origin.name(), e);
        } catch (ExecutionException e) {
            throw unreadable(origin.name(), Objects.requireNonNullElse(e.getCause(), e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while verifying " + origin.name());
        } finally {
            verifier.interrupt();
        }
    }

    /** Blames the files only if they are the cause, because a user might delete what is called corrupt. */
    static ToolException unreadable(String name, Throwable cause) {
        boolean isCorrupt = cause instanceof CorruptSnapshotException
                || (cause instanceof FaultException fault && fault.isCorruption());
        String verdict = isCorrupt ? " is corrupt: " : " cannot be read: ";
        return new ToolException(name + verdict + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        resources.close();
    }
}
