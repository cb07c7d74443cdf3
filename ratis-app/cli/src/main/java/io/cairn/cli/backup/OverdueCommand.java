package io.cairn.cli.backup;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "overdue",
        description = {
            "Shows the records and timers that a restored cluster holds back",
            "Their time passed while no cluster ran. Until you release them, no record expires by age, or no timer"
                    + " fires."
        })
final class OverdueCommand extends ClientCommand {
    @Option(names = "--release", description = "let them expire and fire")
    private boolean release;

    @Override
    protected int run(CairnClient client) {
        Backups.Overdue overdue = client.backups().overdue();
        if (release) {
            client.backups().releaseOverdue();
        }
        output(
                new Json()
                        .put("holds_expiry", overdue.holdsExpiry() && !release)
                        .put("holds_timers", overdue.holdsTimers() && !release)
                        .put("logs", overdue.logs())
                        .put("records", overdue.records())
                        .put("timers", overdue.timers())
                        .put("names", overdue.names()),
                text(overdue));
        return ExitCode.OK;
    }

    private String text(Backups.Overdue overdue) {
        if (!overdue.holdsExpiry() && !overdue.holdsTimers()) {
            return "nothing is held back";
        }
        return (release ? "released: " : "held back until `cairn backup overdue --release`: ") + overdue.describe();
    }
}
