package io.cairn.chaos.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the files of a peer's Raft log. It reads only names, because a running peer is changing these files. */
public record RaftLogDirectory(PeerUnderTest peer) {
    /** Returns the segment that the peer is writing, or empty during a rollover. */
    public Optional<Path> openSegment() {
        return files("log_inprogress_*").stream().findAny();
    }

    /** Returns the closed segments that have entries after this index. */
    public List<Path> closedSegmentsAfter(long index) {
        return files("log_[0-9]*-*[0-9]").stream()
                .filter(segment -> lastIndex(segment) > index)
                .sorted()
                .toList();
    }

    /** Returns the file in which the peer stores its commit index before it applies an entry. */
    public Path commitIndex() {
        return files("commit-index").stream()
                .findAny()
                .orElseThrow(() -> new IllegalStateException(peer.name() + " has no stored commit index"));
    }

    /**
     * Returns the index of the segment's last entry. Segment names use Ratis indexes, which begin at 0 rather than 1.
     */
    private static long lastIndex(Path segment) {
        String name = segment.toString();
        return Long.parseLong(name.substring(name.lastIndexOf('-') + 1)) + 1;
    }

    private List<Path> files(String glob) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(peer.data().resolve("raft"), Files::isDirectory)) {
            for (Path group : groups) {
                try (DirectoryStream<Path> files = Files.newDirectoryStream(group.resolve("current"), glob)) {
                    files.forEach(found::add);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }
}
