package io.cairn.server.config;

import io.cairn.common.ShellWord;
import io.cairn.consensus.directory.PersistedSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an upgrade from leaving the data behind. The default data directory is inside the release, so a peer that is
 * started from a new release would bootstrap an empty cluster at the address of the old one.
 *
 * @param identities reads the identity in a data directory
 */
record ReleaseData(Function<Path, Optional<PersistedSettings>> identities) {
    private static final String START_SCRIPT = "scripts/start-peer.sh";

    /** Fails if the data directory would be created inside a release, and an adjacent release has a member's data there. */
    void requireNotLeftBehind(SettingValue given) throws ConfigException {
        Path directory = given.path().toAbsolutePath().normalize();
        Path release = releaseOf(directory);
        // Developers run local clusters from several checkouts, which name their directories and have no lib/.
        if (release == null
                || Files.exists(directory)
                || !(given.isDefault() || Files.exists(release.resolve("lib")))) {
            return;
        }
        List<String> earlier = neighbors(release).stream()
                .map(neighbor -> neighbor.resolve(release.relativize(directory)))
                .filter(this::holdsMember)
                .map(found -> "--data-dir=" + ShellWord.of(found))
                .toList();
        if (!earlier.isEmpty()) {
            throw given.invalid("does not exist, but another release has data for this peer. To keep that data, move it"
                    + " out of the release and name it in --data-dir or CAIRN_DATA, or start with "
                    + String.join(" or ", earlier) + ". To start without data, create " + directory + " first");
        }
    }

    private boolean holdsMember(Path directory) {
        return identities.apply(directory).filter(PersistedSettings::isMember).isPresent();
    }

    private static @Nullable Path releaseOf(Path directory) {
        Path ancestor = directory.getParent();
        while (ancestor != null && !Files.exists(ancestor.resolve(START_SCRIPT))) {
            ancestor = ancestor.getParent();
        }
        return ancestor;
    }

    private static List<Path> neighbors(Path release) {
        Path parent = release.getParent();
        try (Stream<Path> all = parent == null ? Stream.empty() : Files.list(parent)) {
            return all.sorted().toList();
        } catch (IOException | UncheckedIOException unreadable) {
            return List.of();
        }
    }
}
