package io.cairn.cli.command;

import io.cairn.cli.text.ConsoleListener;
import io.cairn.tools.PointInTime;
import io.cairn.tools.restore.OfflineStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that reads the same data from a cluster or, with {@code --offline}, from files. */
public abstract class ReadingCommand extends ClientCommand {
    @Mixin
    private final OfflineOptions offline = new OfflineOptions();

    @Mixin
    private final ReplayOptions replay = new ReplayOptions();

    protected final boolean isOffline() {
        return offline.isGiven();
    }

    /** Returns the point in time to which the archive is replayed, or null for its end. */
    protected abstract @Nullable PointInTime replayTo();

    @Override
    protected final int run() throws IOException, InterruptedException {
        offline.check(replayTo(), replay.value());
        if (!isOffline()) {
            return super.run();
        }
        try (OfflineStore store = open()) {
            return store.read(this::run);
        }
    }

    private OfflineStore open() throws IOException {
        try (ConsoleListener listener = new ConsoleListener(console())) {
            if (replayTo() instanceof PointInTime.Time time
                    && time.assumedZone().isPresent()) {
                listener.info("reading the state at " + time.describe());
            }
            return offline.source(replayTo(), replay.value(), listener).open();
        }
    }

    /** A command whose option {@code --at} has no meaning for a cluster. */
    public abstract static class WithAt extends ReadingCommand {
        @Option(names = "--at", paramLabel = "POINT", description = OfflineOptions.AT)
        private @Nullable PointInTime at;

        @Override
        protected final @Nullable PointInTime replayTo() {
            return at;
        }
    }
}
