package io.cairn.consensus.directory;

import io.cairn.common.ShellWord;
import java.nio.file.Path;

/**
 * Advice for a data directory that its peer cannot use. It never includes deleting the directory, which may hold the last
 * copy of the data.
 */
public final class RecoveryAdvice {

    private RecoveryAdvice() {}

    /** Returns the advice for corrupt files on a working disk. */
    static String reset(Path directory) {
        return "If the other members serve clients, run `" + resetCommand(directory)
                + "` with their --endpoints and start this peer again: it fetches the data from them. "
                + otherwise(directory);
    }

    public static String resetCommand(Path directory) {
        return "cairn member reset " + ShellWord.of(directory);
    }

    /** Returns the advice for a failing disk. */
    static String replaceDisk(Path directory) {
        return "If the disk is broken and the other members serve clients, start this peer on a new disk with"
                + " --initial-cluster-state=existing: it fetches the data from them. " + otherwise(directory);
    }

    private static String otherwise(Path directory) {
        return "If they do not, start them first. If there are none, or a majority is lost, keep this directory and run"
                + " `cairn recover inspect " + ShellWord.of(directory) + "`, or restore a backup";
    }
}
