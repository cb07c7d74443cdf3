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
            "Shows or resumes retention and timers paused by a restore or a clock jump",
            "",
            "If records reached their maximum age or timers became due while no cluster was running, the"
                    + " restored cluster pauses retention by age or timers, respectively. They stay paused until"
                    + " you run this command with --release.",
            "",
            "A single voter also pauses both if its clock is more than 30 days ahead of its last entry. Check that clock"
                    + " first, because --release makes it the cluster's time, which cannot be set back."
        })
final class OverdueCommand extends ClientCommand {
    @Option(
            names = "--release",
            description = "resume retention and timers, so that overdue records are trimmed and overdue timers fire")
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
            return "nothing is paused";
        }
        return (release ? "released: " : "paused until you run `cairn backup overdue --release`: ")
                + overdue.describe();
    }
}
