package io.cairn.cli.command;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.KvText;
import io.cairn.cli.text.Moment;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import java.io.IOException;

/** A command that talks to the cluster. */
public abstract class ClientCommand extends CliCommand {
    /** Runs the command and returns its exit code. */
    protected abstract int run(CairnClient client) throws IOException, InterruptedException;

    @Override
    protected final int run() throws IOException, InterruptedException {
        try (CairnClient client = connect()) {
            return run(client);
        }
    }

    protected CairnClient connect() {
        return globals().connect();
    }

    /** The revision that a moment stands for in the cluster. For a time, says on standard error which that is. */
    protected final long revisionAt(CairnClient client, Moment moment) {
        if (moment instanceof Moment.Revision given) {
            return given.revision();
        }
        Moment.Time time = (Moment.Time) moment;
        try {
            long revision = client.kv().revisionAt(time.instant());
            console().error(time.describe() + " is revision " + revision);
            console().flush();
            return revision;
        } catch (CairnException e) {
            throw new CliException("cannot look up " + time.describe() + ": "
                    + (e.kind() == CairnException.Kind.UNIMPLEMENTED
                            ? "etcd records no times; name a revision instead"
                            : e.getMessage()));
        }
    }

    /** Prints keys and values in the simple format. */
    protected final KvText text() {
        return new KvText(console(), globals().hex());
    }
}
