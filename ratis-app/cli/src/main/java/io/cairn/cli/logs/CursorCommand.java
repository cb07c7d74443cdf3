package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.Cursor;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "cursor",
        description = "Lists, resets and deletes named cursors",
        subcommands = {CursorCommand.ListCursors.class, CursorCommand.Reset.class, CursorCommand.Delete.class})
final class CursorCommand extends CommandGroup {
    @Command(name = "list", description = "Shows the cursors and their lag")
    static final class ListCursors extends ClientCommand {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "only cursors on logs with this prefix")
        private String prefix = "";

        @Override
        protected int run(CairnClient client) {
            List<Cursor.Info> cursors = client.logs(prefix).cursors();
            output(cursors.stream().map(LogTables::json).toList(), LogTables.cursors(cursors));
            return ExitCode.OK;
        }
    }

    @Command(name = "reset", description = "Creates a cursor or puts it elsewhere, and fences its consumer")
    static final class Reset extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "the cursor's name")
        private String name = "";

        @Mixin
        private final StartOptions start = new StartOptions();

        @Override
        protected void check() {
            start.value();
            if (!start.isGiven()) {
                throw CliException.badArguments("say where: --from=0 is the oldest record, and --last=0 the end");
            }
        }

        @Override
        protected int run(CairnClient client) {
            source.in(client).resetCursor(name, start.value());
            return ExitCode.OK;
        }
    }

    @Command(name = "delete", description = "Deletes a cursor, and fences its consumer")
    static final class Delete extends ClientCommand {
        @Mixin
        private final SourceOptions source = new SourceOptions();

        @Parameters(index = "1", paramLabel = "CURSOR", description = "the cursor's name")
        private String name = "";

        @Override
        protected int run(CairnClient client) {
            if (!source.in(client).deleteCursor(name)) {
                throw new CliException("there is no such cursor; see `cairn log cursor list`");
            }
            return ExitCode.OK;
        }
    }
}
