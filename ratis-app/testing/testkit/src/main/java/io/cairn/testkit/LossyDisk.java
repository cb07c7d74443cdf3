package io.cairn.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A disk that can fill up, lose power, fail and stall: an ext4 image mounted on a directory. Needs root, a loop device
 * and {@code perl}, which every Debian has. Thread-safe. Operations are serialized.
 */
public final class LossyDisk implements AutoCloseable {
    /**
     * The mount options. By default, ext4 syncs every 5 s. The long commit interval ensures that a power cut loses the
     * data that was not fsynced, even if it was written minutes earlier. Errors remount the disk read-only, as on most
     * systems.
     */
    private static final String OPTIONS = "loop,commit=600,errors=remount-ro";

    /** Shuts ext4 down immediately (FS_IOC_SHUTDOWN) without flushing its journal (NOLOGFLUSH). */
    private static final String CUT = "use Fcntl; for (@ARGV) { sysopen(my $disk, $_, O_RDONLY) or die;"
            + " my $how = pack(\"L\", 2); ioctl($disk, 0x8004587D, $how) or die }";

    private static final boolean SUPPORTED = Shell.isRoot()
            && Shell.tryRun("test -e /dev/loop-control && perl -MFcntl -e 1 && mkfs.ext4 -V && fsfreeze --version")
                    .succeeded();

    private static final Duration READ_ONLY_TIMEOUT = Duration.ofSeconds(10);
    private static final String FILL = "fill";

    private final Path directory;
    private final Path image;
    private boolean mounted;
    private boolean frozen;
    private boolean full;
    private boolean closed;

    private LossyDisk(Path directory) {
        this.directory = directory;
        this.image = directory.resolveSibling(directory.getFileName() + ".disk");
    }

    /** Returns whether this machine supports lossy disks. */
    public static boolean isSupported() {
        return SUPPORTED;
    }

    /**
     * Creates the directory and mounts an empty disk on it. The image file is placed next to the directory.
     *
     * @param mebibytes size of the file system. The image is sparse.
     */
    public static LossyDisk on(Path directory, int mebibytes) {
        LossyDisk disk = new LossyDisk(Directories.make(directory));
        Shell.run("truncate -s " + mebibytes + "M '" + disk.image + "' && mkfs.ext4 -q -F -m 0 '" + disk.image + "'");
        disk.mount();
        Shell.run("chmod 700 '" + directory + "'");
        return disk;
    }

    public Path directory() {
        return directory;
    }

    /** Makes the disk's current contents durable. */
    public synchronized void sync() {
        Shell.run("sync -f '" + directory + "'");
    }

    /** Cuts power to this disk. See {@link #cut(Collection, Collection)}. */
    public void cut() {
        cut(List.of(this), List.of());
    }

    /**
     * Cuts power to all the disks within microseconds, losing all unsynced data and directory entries. The disks stay mounted, and running processes get only I/O errors.
     *
     * @param processes are suspended immediately before, because no process observes a real loss of power. The caller must kill them.
     */
    public static void cut(Collection<LossyDisk> disks, Collection<? extends ChildProcess> processes) {
        String suspend = processes.stream()
                .filter(ChildProcess::alive)
                .map(process -> "kill q(STOP), " + process.pid() + "; ")
                .collect(Collectors.joining());
        Shell.run("perl -e '" + suspend + CUT + "' "
                + disks.stream().map(disk -> "'" + disk.directory + "'").collect(Collectors.joining(" ")));
    }

    /** Triggers a file system error, which makes the disk read-only. */
    public synchronized void turnReadOnly() {
        Shell.run("echo testkit > /sys/fs/ext4/$(basename $(findmnt -no SOURCE '" + directory + "'))/trigger_fs_error");
        Await.until(
                "no writes are possible in " + directory,
                READ_ONLY_TIMEOUT,
                () -> !Shell.tryRun("touch '" + directory.resolve(FILL) + "'").succeeded());
    }

    /**
     * Sets whether the device fails all writes, like a device that has lost its connection. The file system survives
     * the failures as long as nothing commits its journal.
     */
    public synchronized void failWrites(boolean failing) {
        Shell.run("chattr " + (failing ? "+i" : "-i") + " '" + image + "'");
    }

    /** Syncs the disk, then blocks all writes and syncs until it is thawed. */
    public synchronized void freeze() {
        if (!closed) {
            Shell.run("fsfreeze -f '" + directory + "'");
            frozen = true;
        }
    }

    public synchronized void thaw() {
        if (frozen) {
            Shell.run("fsfreeze -u '" + directory + "'");
            frozen = false;
        }
    }

    /** Uses up all free space. */
    public synchronized void fill() {
        full = true;
        // dd is expected to fail once the disk is full.
        Shell.tryRun("dd if=/dev/zero bs=64k of='" + directory.resolve(FILL) + "'");
    }

    /** Frees the space used by {@link #fill}. */
    public synchronized void empty() {
        full = false;
        removeFill();
    }

    private void removeFill() {
        Shell.run("rm -f '" + directory.resolve(FILL) + "'");
    }

    /**
     * Checks and remounts the disk as on a reboot. The peer must be stopped. The method mounts a copy of the image,
     * because other peers' processes may still hold the old image, which would remain in its state after the cut.
     */
    public synchronized void powerOn() {
        if (closed) {
            return;
        }
        Shell.run("umount '" + directory + "' || umount -l '" + directory + "'");
        mounted = false;
        String copy = "'" + image + ".copy'";
        Shell.run("cp --sparse=always '" + image + "' " + copy + " && mv " + copy + " '" + image + "'");
        // Exit code 1 means that errors were found and fixed.
        Shell.run("e2fsck -p '" + image + "' || test $? = 1");
        mount();
        if (!full) {
            // The fill file's deletion may have been lost in the power cut, and nothing else would remove it.
            removeFill();
        }
    }

    private void mount() {
        Shell.run("mount -o " + OPTIONS + " '" + image + "' '" + directory + "'");
        mounted = true;
    }

    /** Unmounts the disk. Its contents remain in the image file. */
    @Override
    public synchronized void close() {
        closed = true;
        thaw();
        if (mounted) {
            Shell.tryRun("umount '" + directory + "' || umount -l '" + directory + "'");
            mounted = false;
        }
    }
}
