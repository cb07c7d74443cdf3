package io.cairn.cli;

import io.cairn.cli.backup.BackupCommand;
import io.cairn.cli.backup.ImportCommand;
import io.cairn.cli.backup.RecoverCommand;
import io.cairn.cli.bench.BenchCommand;
import io.cairn.cli.kv.CompactionCommand;
import io.cairn.cli.kv.DelCommand;
import io.cairn.cli.kv.ElectCommand;
import io.cairn.cli.kv.GetCommand;
import io.cairn.cli.kv.LeaseCommand;
import io.cairn.cli.kv.LockCommand;
import io.cairn.cli.kv.PutCommand;
import io.cairn.cli.kv.TxnCommand;
import io.cairn.cli.kv.WatchCommand;
import io.cairn.cli.logs.LogCommand;
import io.cairn.cli.machine.CommandsCommand;
import io.cairn.cli.machine.MachineCommand;
import io.cairn.cli.machine.QueryCommand;
import io.cairn.cli.machine.SubmitCommand;
import io.cairn.cli.maintenance.AlarmCommand;
import io.cairn.cli.maintenance.CheckCommand;
import io.cairn.cli.maintenance.DefragCommand;
import io.cairn.cli.maintenance.HashCommand;
import io.cairn.cli.maintenance.IdempotencyKeysCommand;
import io.cairn.cli.maintenance.SnapshotCommand;
import io.cairn.cli.maintenance.UpgradeCommand;
import io.cairn.cli.members.LeaderCommand;
import io.cairn.cli.members.MemberCommand;
import io.cairn.cli.migrate.MigrateCommand;
import io.cairn.cli.security.AuthenticationCommand;
import io.cairn.cli.security.CertCommand;
import io.cairn.cli.security.RoleCommand;
import io.cairn.cli.security.UserCommand;
import io.cairn.cli.status.DoctorCommand;
import io.cairn.cli.status.EndpointCommand;
import io.cairn.cli.status.StatusCommand;
import io.cairn.cli.traffic.HistoryCommand;
import io.cairn.cli.traffic.RequestsCommand;
import io.cairn.cli.traffic.TopCommand;
import io.cairn.cli.undo.DiffCommand;
import io.cairn.cli.undo.RevertCommand;
import io.cairn.cli.undo.UndoCommand;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;

/**
 * The top-level commands of {@code cairn}. Building picocli's model of all commands takes longer than running most
 * commands, so only the model of the invoked command is built.
 */
public final class Subcommands {
    /** The classes of all top-level commands. */
    public static final List<Class<?>> ALL = List.of(
            LogCommand.class,
            SubmitCommand.class,
            QueryCommand.class,
            MachineCommand.class,
            CommandsCommand.class,
            PutCommand.class,
            GetCommand.class,
            DelCommand.class,
            TxnCommand.class,
            CompactionCommand.class,
            WatchCommand.class,
            LockCommand.class,
            ElectCommand.class,
            LeaseCommand.class,
            EndpointCommand.class,
            AlarmCommand.class,
            DefragCommand.class,
            IdempotencyKeysCommand.class,
            MemberCommand.class,
            LeaderCommand.MoveLeader.class,
            AuthenticationCommand.class,
            UserCommand.class,
            RoleCommand.class,
            CertCommand.class,
            StatusCommand.class,
            DoctorCommand.class,
            TopCommand.class,
            RequestsCommand.class,
            HistoryCommand.class,
            DiffCommand.class,
            UndoCommand.class,
            RevertCommand.class,
            LeaderCommand.class,
            UpgradeCommand.class,
            SnapshotCommand.class,
            BackupCommand.class,
            ImportCommand.class,
            MigrateCommand.class,
            RecoverCommand.class,
            CheckCommand.class,
            HashCommand.class,
            BenchCommand.class,
            Cairn.VersionCommand.class,
            Cairn.Completion.class);

    /** Matches a global option with its value. Such an argument is neither a command name nor a request for help. */
    private static final Pattern OPTION_WITH_VALUE = Pattern.compile("--(?!help|version)[a-z-]+=.*");

    private Subcommands() {}

    /**
     * Returns the command that the arguments name. Returns all commands if the name cannot be determined, or if the
     * command needs the model of the others, as {@code completion} does.
     */
    static List<Class<?>> neededFor(String... args) {
        String name = Arrays.stream(args)
                .dropWhile(OPTION_WITH_VALUE.asMatchPredicate())
                .findFirst()
                .orElse("");
        List<Class<?>> named = ALL.stream()
                .filter(command -> command != Cairn.Completion.class)
                .filter(command -> command.getAnnotation(Command.class).name().equals(name))
                .toList();
        return named.isEmpty() ? ALL : named;
    }
}
