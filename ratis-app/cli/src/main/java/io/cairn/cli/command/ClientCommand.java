package io.cairn.cli.command;

import io.cairn.cli.text.KvText;
import io.cairn.client.CairnClient;
import java.io.IOException;

/** A command that talks to the cluster. */
public abstract class ClientCommand extends CliCommand {
    /** Runs the command and returns its exit code. */
    protected abstract int run(CairnClient client) throws IOException, InterruptedException;

    @Override
    protected int run() throws IOException, InterruptedException {
        try (CairnClient client = connect()) {
            return run(client);
        }
    }

    protected CairnClient connect() {
        return globals().connect();
    }

    /** Returns a printer for keys and values in the simple format. */
    protected final KvText text() {
        return new KvText(console(), globals().hex());
    }
}
