package io.cairn.cli.undo;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Retry;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Moment;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.GetOptions;
import io.cairn.client.Header;
import io.cairn.client.KeyRange;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A command that compares the keys under a prefix at two moments. */
abstract class ComparingCommand extends ClientCommand {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    abstract String prefix();

    final KeyRange range() {
        return KeyRange.prefix(prefix());
    }

    /** Unlike later calls, this one does not wait for a cluster that cannot be reached. */
    final Header present(CairnClient client) {
        return permitted("read", () -> client.kv().range(range(), GetOptions.DEFAULTS.countOnly()))
                .header();
    }

    /** Explains a denial of a call for the whole range. */
    final <T> T permitted(String access, Supplier<T> call) {
        try {
            return call.get();
        } catch (CairnException e) {
            if ("etcdserver: permission denied".equals(e.getMessage())) {
                throw new CliException(
                        e.getMessage() + "; use a --prefix under which you may " + access + " every key");
            }
            throw e;
        }
    }

    /** @param moment null for the present */
    final long revisionAt(CairnClient client, @Nullable Moment moment, Header present) {
        if (moment instanceof Moment.Revision given && given.revision() > present.revision()) {
            throw new CliException("revision " + given + " is in the future; the cluster is at " + present.revision());
        }
        return moment == null ? present.revision() : revisionAt(client, moment);
    }

    final SortedKeys keysAt(CairnClient client, long revision) {
        return new ClusterKeys(client.kv(), retry(), range(), revision);
    }

    final ProgressLine newProgressLine() {
        return new ProgressLine(console(), PROGRESS_INTERVAL);
    }

    final Retry retry() {
        return new Retry(reason -> {
            console().error("retrying: " + reason);
            console().flush();
        });
    }
}
