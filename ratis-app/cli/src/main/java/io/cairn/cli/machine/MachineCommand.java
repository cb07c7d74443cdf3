package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.client.admin.MachineAdmin.Activated;
import io.cairn.client.admin.MachineStatus;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "machine",
        description = "Deploys, inspects and recovers the cluster's state machine",
        subcommands = {
            MachineStatusCommand.class,
            MachineCommand.Reload.class,
            MachineCommand.Activate.class,
            ResumeCommand.class,
            MachineCommand.Skip.class,
            MachineKeysCommand.class,
            MachineCommand.Timers.class,
            MachineCommand.RetryTimers.class,
            MachineCommand.DiscardTimers.class
        })
public final class MachineCommand extends CommandGroup {
    private abstract static class Deploy extends ClientCommand {
        abstract Activated deploy(MachineAdmin admin);

        @Override
        protected final int run(CairnClient client) {
            Activated code = deploy(client.machineAdmin());
            Json json = new Json()
                    .put("name", code.name())
                    .put("checksum", code.checksum())
                    .put("previous", code.previous());
            String active = code.name() + " " + MachineStatusCommand.abbreviate(code.checksum());
            if (code.previous().equals(code.checksum())) {
                output(json, "Nothing changed: " + active + " is already active");
            } else if (code.previous().isEmpty()) {
                output(json, "Activated " + active);
            } else {
                output(
                        json,
                        "Activated " + active + "; to go back: cairn machine activate "
                                + MachineStatusCommand.abbreviate(code.previous()));
            }
            MachineStatus status = client.machineAdmin().status();
            status.suspension()
                    .ifPresent(suspension -> console()
                            .error("The state machine is still suspended. "
                                    + MachineStatusCommand.advice(status, suspension)));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "reload",
            description = {
                "Makes the peers read their --state-machine files again, and activates the code",
                "No peer restarts. Earlier commands keep the code that they ran with."
            })
    static final class Reload extends Deploy {
        @Override
        Activated deploy(MachineAdmin admin) {
            return admin.reload();
        }
    }

    @Command(name = "activate", description = "Activates code that the cluster keeps, for example to go back")
    static final class Activate extends Deploy {
        @Parameters(paramLabel = "CHECKSUM", description = "as machine status prints it, or its beginning")
        private String checksum = "";

        @Override
        Activated deploy(MachineAdmin admin) {
            return admin.activate(checksum);
        }
    }

    @Command(
            name = "skip",
            description = {
                "Skips a call that has stalled, although a member is down",
                "With all members up, they skip it by themselves. If the member that is down has applied the call, the"
                        + " result that it gave to a client is lost."
            })
    static final class Skip extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            long index = client.machineAdmin().skip();
            output(
                    new Json().put("index", index),
                    "Skipped the calls of Raft log entry " + index
                            + ". The state machine is suspended; see cairn machine status");
            return ExitCode.OK;
        }
    }

    @Command(name = "timers", description = "Lists the state machine's timers that are due first")
    static final class Timers extends ClientCommand {
        /** What a peer returns at most. */
        private static final int LIMIT_MAX = 1000;

        @Option(names = "--limit", paramLabel = "N", description = "from 1 to 1000; default: 100")
        private int limit = 100;

        @Option(names = "--failed", description = "list the timers that have failed and wait for a retry")
        private boolean failed;

        @Override
        protected int run(CairnClient client) {
            if (limit < 1 || limit > LIMIT_MAX) {
                throw CliException.badArguments("--limit must be from 1 to " + LIMIT_MAX);
            }
            Table table = new Table("due", "id");
            List<Json> json = new ArrayList<>();
            MachineAdmin admin = client.machineAdmin();
            for (MachineAdmin.Timer timer : failed ? admin.failedTimers(limit) : admin.timers(limit)) {
                table.row(timer.due(), Printable.withSpaces(timer.id().unsafeArray()));
                json.add(new Json()
                        .put("due", timer.due())
                        .putBytes("id", timer.id().unsafeArray()));
            }
            output(json, table);
            if (json.size() == limit) {
                console().error("There may be more timers than --limit; cairn machine status counts them");
            }
            return MachineStatusCommand.confirm(client, console());
        }
    }

    @Command(
            name = "retry-timers",
            description = {"Runs the timers that have failed again", "Activating other code does so automatically."})
    static final class RetryTimers extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            long count = client.machineAdmin().retryFailedTimers();
            output(new Json().put("timers", count), "Failed timers that were scheduled again: " + count);
            return ExitCode.OK;
        }
    }

    @Command(name = "discard-timers", description = "Deletes the timers that have failed, without running them")
    static final class DiscardTimers extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            long count = client.machineAdmin().discardFailedTimers();
            output(new Json().put("timers", count), "Failed timers that were discarded: " + count);
            return ExitCode.OK;
        }
    }
}
