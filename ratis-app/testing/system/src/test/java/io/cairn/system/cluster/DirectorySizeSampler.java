package io.cairn.system.cluster;

import io.cairn.testkit.Await;
import io.cairn.testkit.Directories;
import java.nio.file.Path;
import java.util.List;

/** Continuously samples the sizes of some directories and records the largest seen. */
final class DirectorySizeSampler implements AutoCloseable {
    private final Thread thread;
    private volatile boolean stop;
    private volatile long highest;
    private volatile int polls;

    private DirectorySizeSampler(List<Path> directories) {
        thread = new Thread(() -> watch(directories), "directory-size");
    }

    static DirectorySizeSampler start(List<Path> directories) {
        DirectorySizeSampler sampler = new DirectorySizeSampler(directories);
        sampler.thread.start();
        return sampler;
    }

    private void watch(List<Path> directories) {
        int count = 0;
        while (!stop) {
            for (Path directory : directories) {
                highest = Math.max(highest, Directories.bytes(directory));
            }
            polls = ++count;
            Await.pause();
        }
    }

    /** The largest size seen, in bytes. */
    long highest() {
        return highest;
    }

    int polls() {
        return polls;
    }

    @Override
    public void close() {
        stop = true;
        Await.termination(thread);
    }
}
