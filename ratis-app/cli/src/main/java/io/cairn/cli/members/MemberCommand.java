package io.cairn.cli.members;

import io.cairn.cli.command.CommandGroup;
import picocli.CommandLine.Command;

@Command(
        name = "member",
        description = "Manages the members of the cluster",
        subcommands = {
            MemberListCommand.class,
            MemberAddCommand.class,
            MemberRemoveCommand.class,
            MemberPromoteCommand.class,
            MemberUpdateCommand.class,
            MemberReplaceCommand.class,
            MemberSpareCommand.class,
            MemberMaintenanceCommand.class,
            ResetCommand.class
        })
public final class MemberCommand extends CommandGroup {}
