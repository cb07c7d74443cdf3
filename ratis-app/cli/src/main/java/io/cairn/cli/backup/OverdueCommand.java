package io.cairn.cli.backup;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import java.util.Optional;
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
            "A single voter also pauses both after a jump of its clock. Correct that clock, or add --accept-clock if it is right."
        })
final class OverdueCommand extends ClientCommand {
    @Option(
            names = "--release",
            description = "resume retention and timers, so that overdue records are trimmed and overdue timers fire")
    private boolean release;

    @Option(
            names = "--accept-clock",
            description = "with --release, make the clock that has jumped the cluster's time, which cannot be set back")
    private boolean acceptsClock;

    @Override
    protected void check() {
        if (acceptsClock && !release) {
            throw CliException.badArguments("--accept-clock needs --release");
        }
    }

    @Override
    protected int run(CairnClient client) {
        Backups.Overdue overdue = client.backups().overdue();
        if (acceptsClock) {
            client.backups().acceptClock();
        } else if (release) {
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
                (overdue.holdsTimers() && !release
                                ? client.backups().ignoredClock()
                                : Optional.<Backups.IgnoredClock>empty())
                        .map(jump -> text(overdue, jump))
                        .orElseGet(() -> text(overdue)));
        return ExitCode.OK;
    }

    private static String text(Backups.Overdue overdue, Backups.IgnoredClock jump) {
        return "paused, because the peer's clock has jumped to " + jump.clock() + ", and the last entry is from "
                + jump.clusterTime() + ": " + overdue.describe()
                + "\nCorrect the clock. Only if it is right, run `cairn backup overdue --release --accept-clock`";
    }

    private String text(Backups.Overdue overdue) {
        if (!overdue.holdsExpiry() && !overdue.holdsTimers()) {
            return "nothing is paused";
        }
        return (release ? "released: " : "paused until you run `cairn backup overdue --release`: ")
                + overdue.describe();
    }
}
