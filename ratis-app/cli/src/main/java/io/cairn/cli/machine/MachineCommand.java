package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.ReadingCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.client.admin.MachineAdmin.Activated;
import io.cairn.client.admin.MachineStatus;
import io.cairn.common.Bytes;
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
            MachineImportCommand.class,
            MachineReplayCommand.class,
            MachineCommand.Timers.class,
            MachineCommand.RetryTimers.class,
            MachineCommand.DiscardTimers.class
        })
public final class MachineCommand extends CommandGroup {
    abstract static class Deploy extends ClientCommand {
        @Option(
                names = "--force",
                description = "activate the code even if it cannot read a stored key or timer, or skips a stored"
                        + " component. Its writes may then lose data")
        private boolean force;

        abstract Activated deploy(MachineAdmin admin, boolean force);

        @Override
        protected final int run(CairnClient client) {
            Activated code = deploy(client.machineAdmin(), force);
            code.unchecked()
                    .forEach(part -> console()
                            .error("Not checked: "
                                    + Printable.withSpaces(Bytes.utf8(part).unsafeArray())));
            Json json = new Json()
                    .put("name", code.name())
                    .put("checksum", code.checksum())
                    .put("previous", code.previous())
                    .put("unchecked", code.unchecked());
            String active = code.name() + " " + MachineStatusCommand.abbreviate(code.checksum());
            if (code.previous().equals(code.checksum())) {
                output(json, "Nothing changed: " + active + " is already active");
            } else if (code.previous().isEmpty()) {
                output(json, "Activated " + active);
            } else {
                output(
                        json,
                        "Activated " + active + "; to roll back: cairn machine activate "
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
                "Deploys new state machine code without a restart",
                "",
                "The peers read their --state-machine files again, and the cluster activates the code if all"
                        + " files are identical. Commands from before the activation are still replayed with the code"
                        + " that originally ran them."
            })
    static final class Reload extends Deploy {
        @Override
        Activated deploy(MachineAdmin admin, boolean force) {
            return force ? admin.forceReload() : admin.reload();
        }
    }

    @Command(
            name = "activate",
            description = {
                "Activates previously deployed code, for example to roll back",
                "",
                "'cairn machine status' lists the code that the cluster has stored."
            })
    static final class Activate extends Deploy {
        @Parameters(
                paramLabel = "CHECKSUM",
                description = "checksum of the code as shown by 'cairn machine status', or a prefix of it")
        private String checksum = "";

        @Override
        Activated deploy(MachineAdmin admin, boolean force) {
            return force ? admin.forceActivate(checksum) : admin.activate(checksum);
        }
    }

    @Command(
            name = "skip",
            description = {
                "Skips a stalled state machine call while a member is down",
                "",
                "If all members are running, they skip a stalled call automatically. Use this command only if"
                        + " you cannot wait for a member that is down. If that member has already applied the call, the"
                        + " result that it returned to a client is lost."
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

    @Command(name = "timers", description = "Lists the state machine's timers, earliest first")
    static final class Timers extends ReadingCommand.WithAt {
        /** The maximum number of timers that a peer returns. */
        private static final int LIMIT_MAX = 1000;

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "maximum number of timers to list, from 1 to 1000 (default: 100)")
        private int limit = 100;

        @Option(names = "--failed", description = "list the failed timers instead of the pending timers")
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
            return isOffline() ? ExitCode.OK : MachineStatusCommand.confirm(client, console());
        }
    }

    @Command(
            name = "retry-timers",
            description = {
                "Retries all failed timers",
                "",
                "Failed timers are also retried automatically when different code is activated."
            })
    static final class RetryTimers extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            long count = client.machineAdmin().retryFailedTimers();
            output(new Json().put("timers", count), "Failed timers that were scheduled again: " + count);
            return ExitCode.OK;
        }
    }

    @Command(name = "discard-timers", description = "Deletes all failed timers without running them")
    static final class DiscardTimers extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            long count = client.machineAdmin().discardFailedTimers();
            output(new Json().put("timers", count), "Failed timers that were discarded: " + count);
            return ExitCode.OK;
        }
    }
}
