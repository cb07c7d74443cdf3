package io.cairn.tools.restore;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.ReadEntriesResponse;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.testkit.Checkout;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** The unpacked files that {@code scripts/dev/test/formats/save.sh} has saved with the build of a release. */
record SavedRelease(Path directory) {
    private static final Path RELEASES = Checkout.ROOT.resolve("scripts/dev/test/formats");
    private static final String SUFFIX = ".tar.xz";
    private static final int GRPC_HEADER_BYTES = 5;

    static List<String> versions() throws IOException {
        return find(RELEASES, SUFFIX).stream()
                .map(file -> file.getFileName().toString().replace(SUFFIX, ""))
                .toList();
    }

    static SavedRelease unpack(String version, Path directory) {
        Shell.run("tar --extract --file='" + RELEASES.resolve(version + SUFFIX) + "' --directory='" + directory + "'");
        return new SavedRelease(directory);
    }

    /** Returns the Raft log from its first entry on, in parts that may overlap. Each has the release's own checksum. */
    List<CommittedEntries> raftLog() throws IOException {
        byte[] frame = Files.readAllBytes(directory.resolve("first-entries"));
        List<CommittedEntries> parts = new ArrayList<>();
        parts.add(CommittedEntries.parseFrom(
                ReadEntriesResponse.parseFrom(Arrays.copyOfRange(frame, GRPC_HEADER_BYTES, frame.length))
                        .getEntries()));
        for (Path file : find(directory.resolve("backups"), ArchiveFile.SUFFIX)) {
            if (file.getParent().getParent().endsWith("log")) {
                parts.add(CommittedEntries.parseFrom(Files.readAllBytes(file)));
            }
        }
        return parts;
    }

    /** Returns the database of the final state. */
    Path last() throws IOException {
        return databases("last").get(0);
    }

    /** Returns all databases: the live one and the snapshots of the data directory, and those of the backups. */
    List<Path> databases() throws IOException {
        return databases("");
    }

    private List<Path> databases(String below) throws IOException {
        return find(directory.resolve(below), "CURRENT").stream()
                .map(Path::getParent)
                .toList();
    }

    private static List<Path> find(Path root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }
}
