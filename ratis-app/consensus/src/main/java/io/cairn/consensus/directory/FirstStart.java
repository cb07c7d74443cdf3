package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.common.ShellWord;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Rejects a first startup that would do harm, such as one on a data directory of etcd. Only directories without an
 * identity are checked, and nothing in them is changed.
 */
public final class FirstStart {
    private FirstStart() {}

    public static void check(ConsensusOptions options) throws StartRefusedException {
        Path path = options.dataDir().toAbsolutePath();
        if (!Files.isDirectory(path) || new IdentityFile(path).exists()) {
            return;
        }
        if (Files.isDirectory(path.resolve("member"))) {
            throw new StartRefusedException(path
                    + " is a data directory of etcd, which Cairn cannot run on; it is unchanged."
                    + " Keep it, stop etcd, and run `" + importCommand(options, path)
                    + "`, where NEW-DIR is empty and on a persistent disk. Then start this peer with"
                    + " --data-dir=NEW-DIR."
                    + (isAlone(options) ? "" : " All members must import the same directory: copy the last leader's."));
        }
        if (isAlone(options) && entries(path).stream().anyMatch(DirectoryReset::isSetAside)) {
            throw new StartRefusedException(
                    "the data directory " + path + " was reset, but --initial-cluster names no other"
                            + " member, so this peer would bootstrap a new, empty cluster;"
                            + " add the other members to it");
        }
    }

    private static boolean isAlone(ConsensusOptions options) {
        return options.cluster().members().keySet().stream().allMatch(options.name()::equals);
    }

    private static List<String> entries(Path path) throws StartRefusedException {
        try {
            return DurableFiles.names(path);
        } catch (IOException e) {
            throw DataDirectory.unusable(path, e);
        }
    }

    private static String importCommand(ConsensusOptions options, Path source) {
        String members = options.cluster().members().entrySet().stream()
                .map(member -> member.getKey() + "=" + member.getValue().url())
                .collect(Collectors.joining(","));
        return "cairn import etcd " + ShellWord.of(source) + " --data-dir=NEW-DIR --name="
                + ShellWord.of(options.name()) + " --initial-cluster=" + ShellWord.of(members)
                + " --initial-cluster-token="
                + ShellWord.of(options.cluster().token());
    }
}
