package io.cairn.server.machine;

import io.cairn.common.ByteSize;
import io.cairn.common.Bytes;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.ActivateCode;
import io.cairn.store.machine.StoreCode;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Outcome;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Puts the code of a file into the Raft log, a chunk at a time, and activates it. Thread-safe; never blocks. */
record CodeUpload(Store store, Proposals proposals) {
    /** Returns the reason why some member could not run this code, or null if all members can. */
    @Nullable
    String obstacle(MachineFile file) {
        if (store.status().versions().cluster() < ClusterVersion.V2_1
                && file.newApi().isPresent()) {
            return file.code() + " uses " + file.newApi().get() + ", which needs `cairn upgrade finalize`";
        }
        // Allow only half of the limit, because a peer holds both the old and the new jar during a deployment.
        long limit = store.entryLimit().bytes() / 2;
        return file.unpackedBytes() <= limit
                ? null
                : "the unpacked size of " + file.code() + " is " + ByteSize.format(file.unpackedBytes())
                        + ", but the members allow only " + ByteSize.format(limit)
                        + "; raise --memory-limit on all of them";
    }

    /** Uploads and activates the code, and completes with the outcome of the {@link ActivateCode} command. */
    CompletableFuture<Outcome> activate(MachineFile file, boolean automatic) {
        CompletableFuture<?> stored = CompletableFuture.completedFuture(null);
        for (int chunk = 0; chunk < file.code().chunks(); chunk++) {
            int number = chunk;
            stored = stored.thenCompose(previous -> store(file, number, automatic));
        }
        return stored.thenCompose(
                last -> proposals.propose(new ActivateCode(file.code(), automatic), Requester.CLUSTER));
    }

    /**
     * Stores one chunk, unless another member has just stored it. This is common, because all members activate the
     * first code at the same time.
     */
    private CompletableFuture<?> store(MachineFile file, int number, boolean automatic) {
        int from = number * MachineCode.CHUNK_BYTES;
        byte[] jar = file.packed().unsafeArray();
        Bytes chunk =
                Bytes.unsafeWrap(Arrays.copyOfRange(jar, from, Math.min(jar.length, from + MachineCode.CHUNK_BYTES)));
        try (View view = store.view()) {
            if ((automatic && view.machineState().active() != null)
                    || Objects.equals(
                            chunk, view.machine().code().chunk(file.code().digest(), number))) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return proposals.propose(new StoreCode(file.code().digest(), number, chunk), Requester.CLUSTER);
    }
}
