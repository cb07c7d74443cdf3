package io.cairn.cli.kv;

import static io.cairn.cli.command.CliCommand.SYNOPSIS;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.ChangeStream;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.WatchOptions;
import io.cairn.client.concurrency.LeaderElections;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "elect",
        customSynopsis = SYNOPSIS + "NAME [PROPOSAL]",
        description = {
            "Participates in or observes a leader election",
            "",
            "With PROPOSAL, campaigns in the election NAME, and remains the leader until the command is"
                    + " interrupted. With --listen, prints the current leader and every change.",
            "",
            "Examples:",
            "  cairn elect scheduler host-1",
            "  cairn elect --listen scheduler"
        })
public final class ElectCommand extends LockHoldingCommand {
    /** How long a dead leader keeps its leadership, as in etcd's clients. */
    private static final Duration TTL = Duration.ofSeconds(60);

    private static final int NAME_AND_PROPOSAL = 2;

    @Option(
            names = {"-l", "--listen"},
            description = "print the current leader and every change")
    private boolean listen;

    @Override
    protected void check() {
        rejectTableFormat();
        if (args().isEmpty() || args().size() > NAME_AND_PROPOSAL) {
            throw badArguments("elect takes one election name argument and an optional proposal argument");
        }
        if (args().size() == 1 && !listen) {
            throw badArguments("no proposal argument but -l not set");
        }
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        if (args().size() == 1) {
            return observe(client);
        }
        LeaderElections elections = LeaderElections.of(client).ttl(TTL);
        return whileHolding(() -> elections.campaign(name(), args().get(1)).lock(), lock -> {
            show(client, lock);
            throw new CliException("elect: " + awaitLoss(lock).getMessage());
        });
    }

    /**
     * Prints the leader, which is the oldest remaining candidate, and reads it again after every change under the
     * election's name.
     */
    private int observe(CairnClient client) throws InterruptedException {
        GetResult shown = LeaderElections.of(client).leader(name());
        showLeader(shown);
        WatchOptions later = WatchOptions.DEFAULTS.fromRevision(shown.header().revision() + 1);
        try (ChangeStream changes = client.watches().tail(KeyRange.prefix(name() + "/"), later)) {
            while (true) {
                changes.next();
                GetResult now = LeaderElections.of(client).leader(name());
                if (!now.kvs().equals(shown.kvs())) {
                    showLeader(now);
                }
                shown = now;
            }
        }
    }

    private void showLeader(GetResult first) {
        if (!first.kvs().isEmpty()) {
            show(first);
        }
    }
}
