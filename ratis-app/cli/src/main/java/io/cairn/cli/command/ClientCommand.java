package io.cairn.cli.command;

import io.cairn.cli.text.KvText;
import io.cairn.client.CairnClient;

/** A command that talks to the cluster. */
public abstract class ClientCommand extends CliCommand {
    /** Runs the command and returns its exit code. */
    protected abstract int run(CairnClient client);

    @Override
    protected final int run() {
        try (CairnClient client = connect()) {
            return run(client);
        }
    }

    protected CairnClient connect() {
        return globals().connect();
    }

    /** Prints keys and values in the simple format. */
    protected final KvText text() {
        return new KvText(console(), globals().hex());
    }
}
