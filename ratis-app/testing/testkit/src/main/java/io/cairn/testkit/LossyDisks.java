package io.cairn.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Creates a test's lossy disks and unmounts them afterwards. Register it before {@link Clusters}, so that the peers are
 * killed before their disks are unmounted.
 */
public final class LossyDisks implements BeforeEachCallback, AfterEachCallback {
    /** The size of a disk, which is many times what a peer writes in a test. */
    private static final int MEBIBYTES = 512;

    private final List<LossyDisk> created = new ArrayList<>();

    @Override
    public void beforeEach(ExtensionContext context) {
        assumeTrue(
                LossyDisk.isSupported(),
                "NOT RUN: cutting the power of a disk needs root, loop devices, ext4 and perl");
    }

    public LossyDisk on(Path directory) {
        LossyDisk disk = LossyDisk.on(directory, MEBIBYTES);
        created.add(disk);
        return disk;
    }

    /** Mounts a disk on the data directory of a peer that has not started yet. */
    public LossyDisk of(PeerProcess peer) {
        return on(peer.data());
    }

    /** Cuts power to all disks. */
    public void cut() {
        LossyDisk.cut(created, List.of());
    }

    public void powerOn() {
        created.forEach(LossyDisk::powerOn);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        created.forEach(LossyDisk::close);
    }
}
